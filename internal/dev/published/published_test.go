package main

import (
	"math"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/accuracy"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: every row has its own name and a scenario that loads, and the page has every row and the embedded error.
func TestEveryRowLoadsAndIsOnThePage(t *testing.T) {
	page, err := os.ReadFile("../../../" + pagePath)
	if err != nil {
		t.Fatal(err)
	}
	for i := range rows {
		r := &rows[i]
		s, err := r.load()
		if err != nil {
			t.Fatal(err)
		}
		readsHistory, hasBacklog := !s.Workload.Consumers[0].Committed, s.Topics[0].History.Size == 512e9
		if len(s.Workload.Consumers) != r.Groups || readsHistory != r.Backlog || hasBacklog != r.Backlog {
			t.Errorf("%s has %d groups and a history of %d bytes", r.Name, len(s.Workload.Consumers), s.Topics[0].History.Size)
		}
		if n := strings.Count(string(page), "| `"+r.Name+"` | "+r.setUp()+" |"); n != 1 {
			t.Errorf("the page has %s %d times; run make published", r.Name, n)
		}
	}
	measured := accuracy.Measured()
	for _, e := range []accuracy.Error{measured.P50, measured.P99, measured.Rate} {
		if !strings.Contains(string(page), errorText(e)) {
			t.Errorf("the page lacks the error %+v; run make published", e)
		}
	}
}

// Goal: the page marks and counts the misses on both sides of each bound, and the error is Kafka's figure divided by ours.
func TestTables(t *testing.T) {
	latency := &row{Name: "l", Offered: 1000, Kafka: figures{P50: 10, P99: 100}}
	rate := &row{Name: "r", Kafka: figures{Rate: 1000}}
	var list []comparison
	for _, ours := range []figures{{6, 200, 0, 1000}, {14, 50, 0, 1000}, {5, 100, 0, 1000}, {15, 201, 0, 1000}, {10, 40, 0, 2}} {
		list = append(list, comparison{row: latency, ours: ours})
	}
	for _, ours := range []float64{740, 750, 1250, 1350, 2000} {
		list = append(list, comparison{row: rate, ours: figures{Rate: ours}})
	}
	text := tables(list)
	for _, want := range []string{
		"within 40 % in 3 of 5 rows, and the p99 within a factor of two in 3. Both hold in 2 of", "| **0.50** | 1.00 |", "at only",
		"within 25 % in 2 of 5 rows", "too high in 1 of", "| p50 | 1.00 | 1.67 | 2.00 |", "| highest rate | 0.80 | 0.74 | 0.50 |",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in:\n%s", want, text)
		}
	}
	if _, err := choose([]string{"c-al"}); err == nil || !strings.Contains(err.Error(), "c-all-fsync") {
		t.Errorf("an unknown row: %v", err)
	}
}

// Goal: above the highest rate, the window measures the rate of the disk behind a full page cache, and latency counts from the call
// of send, so that it is the time to empty the producer's buffer however far the load has fallen behind.
func TestOverloadIsMeasuredInItsSteadyState(t *testing.T) {
	testtier.Long(t)
	s, err := spec.Load([]byte(`
name: overload
duration: 20s
cluster:
  zones: 1
  controllers: 1
  brokers: 1
  disks: { bandwidth: 2MB, dirty_limit: 2MB }
topics: { t: { partitions: 1, replication.factor: 1 } }
workload:
  producers: [{ name: p, topic: t, rate: 4000/s, message_size: 1000B, config: { buffer.memory: 1000000 } }]
`), "overload.yaml")
	if err != nil {
		t.Fatal(err)
	}
	got, _, err := simulate(s, window{from: 5 * time.Second, to: 20 * time.Second}, false)
	if err != nil || math.Abs(got.Rate-2000) > 100 || math.Abs(got.P50-500) > 100 {
		t.Errorf("%+v, %v; want 2000 records a second and 500 ms", got, err)
	}
}

// Goal: a consumer that commits in each poll, as those of the rows do, lets time pass while it has nothing to commit.
func TestCommitInEachPoll(t *testing.T) {
	testtier.Long(t)
	s, err := spec.Load([]byte(`
name: commits
duration: 1s
cluster: { zones: 1, controllers: 1, brokers: 3 }
topics: { t: { partitions: 1, replication.factor: 1 } }
workload:
  producers: [{ name: p, topic: t, rate: 100/s }]
  consumers: [{ name: c, group: g, topic: t, count: 2, config: { auto.commit.interval.ms: 0 } }]
`), "commits.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if got, _, err := simulate(s, window{to: time.Second}, false); err != nil || got.Rate < 95 {
		t.Errorf("%+v, %v", got, err)
	}
}
