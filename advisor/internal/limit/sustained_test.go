// These tests measure simulated capacity. Under the race detector they take seven minutes.

//go:build !race

package limit

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// cluster has limits in MB/s. Its runs last seconds, far less than the page cache needs to fill. It has enough partitions
// to be balanced, and enough producers and replica fetchers that their round trips are not the limit.
type cluster struct {
	brokers, replicas, groups int
	disk, networkInterface    float64
	acks                      string
	expect                    string
}

// recordsPerSecond at the limit is enough for random keys to spread evenly.
const recordsPerSecond = 600

func (c cluster) formula() float64 {
	return min(c.disk*float64(c.brokers)/float64(c.replicas), c.networkInterface*float64(c.brokers)/float64(c.groups+c.replicas-1))
}

func (c cluster) search(t *testing.T, o Options) *Report {
	t.Helper()
	var consumers []string
	for g := range c.groups {
		consumers = append(consumers, fmt.Sprintf("{ name: g%[1]d, group: g%[1]d, topic: events, count: %d }", g, c.brokers))
	}
	text := fmt.Sprintf(`
name: capacity
duration: 15s
cluster:
  zones: [a, b, c]
  controllers: 1
  brokers: { count: %[1]d, config: { offsets.topic.num.partitions: 1, group.initial.rebalance.delay.ms: 0, num.replica.fetchers: 3 } }
  disks: { bandwidth: %[3]gMB }
  network: { interface: %[4]gMB/s }
topics: { events: { partitions: %[8]d, replication.factor: %[2]d } }
workload:
  producers:
    - { name: app, topic: events, count: %[8]d, rate: 1/s, message_size: %[9]dB, keys: { distribution: uniform, cardinality: 1000000 },
        config: { acks: %[5]s, batch.size: 500kB } }
  consumers: [%[6]s]
expect: { %[7]s }
`, c.brokers, c.replicas, c.disk, c.networkInterface, c.acks, strings.Join(consumers, ", "), c.expect,
		c.brokers*c.brokers, int(c.formula()*1e6/recordsPerSecond))
	o.Path, o.Seed, o.Runs = "workload.producers.app.rate", 1, 1
	o.From, o.To = fmt.Sprintf("%.0fkB/s", 370*c.formula()), fmt.Sprintf("%.0fkB/s", 1900*c.formula())
	r, err := Search(lab.New(lab.Options{Engine: runner.Run, File: "capacity.yaml", Source: []byte(text), Stopped: func() bool { return false }}), o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// Goal: where disks or interfaces are the limit, the highest load is within 10 % of
// min(disk × brokers / replicas, interface × brokers / (groups + replicas − 1)).
func TestLimitIsTheSustainedThroughput(t *testing.T) {
	testtier.Long(t)
	for _, c := range []cluster{
		{brokers: 3, replicas: 3, groups: 1, disk: 2, networkInterface: 100, acks: "all"},
		{brokers: 6, replicas: 2, groups: 1, disk: 1, networkInterface: 100, acks: "1", expect: "thresholds: { produce_latency: p99<1s }"},
		{brokers: 3, replicas: 3, groups: 1, disk: 500, networkInterface: 10, acks: "all"},
		{brokers: 3, replicas: 2, groups: 3, disk: 500, networkInterface: 3, acks: "1"},
		{brokers: 6, replicas: 3, groups: 2, disk: 3, networkInterface: 2, acks: "all"},
	} {
		r := c.search(t, Options{})
		if r.Limit == nil {
			t.Fatalf("%+v: %s %v", c, r.Headline(), r.Points[0].Reasons)
		}
		bytes, _ := quantity.Size(strings.TrimSuffix(*r.Limit, "/s"))
		ratio := float64(bytes) / 1e6 / c.formula()
		t.Logf("%+v: %s is %.2f of the formula; %s", c, *r.Limit, ratio, r.Beyond.Reasons[0])
		if math.Abs(ratio-1) > 0.1 || !r.Monotonic {
			t.Errorf("%+v: %s is %.2f of the formula; monotonic: %t", c, *r.Limit, ratio, r.Monotonic)
		}
	}
}

// Goal: the verdicts alone do not show an overload that the page cache absorbs, and a user can still ask for them.
func TestAllowBacklogCountsOnlyVerdicts(t *testing.T) {
	testtier.Long(t)
	c := cluster{brokers: 3, replicas: 3, disk: 1, networkInterface: 100, acks: "all"}
	if r := c.search(t, Options{AllowBacklog: true}); r.Limit != nil || !r.AnyPasses() {
		t.Error(r.Headline())
	}
	if r := c.search(t, Options{}); r.Beyond == nil || !r.Beyond.Unsustained {
		t.Error(r.Headline())
	}
}

// Goal: the seconds before the first fault decide whether a run is sustained, by its latencies, its errors and its resources.
func TestUnsustained(t *testing.T) {
	for name, c := range map[string]struct {
		seconds int64
		used    float64
		change  func(*reports.SeriesPoint)
		want    string
	}{
		"full, and no backlog shows": {30, 99, func(*reports.SeriesPoint) {}, ""},
		"full, in a short run":       {29, 99, func(*reports.SeriesPoint) {}, "no headroom"},
		"full, without consumers":    {30, 99, func(p *reports.SeriesPoint) { p.E2EP99 = 0 }, "no headroom"},
		"consumers start late":       {30, 99, func(p *reports.SeriesPoint) { p.E2EP99 = float64(min(p.Second, 1)) }, ""},
		"producers fall behind":      {30, 50, func(p *reports.SeriesPoint) { p.ProduceP99 = float64(100 * p.Second) }, "grows by 100 ms"},
		"errors":                     {30, 50, func(p *reports.SeriesPoint) { p.Errors = 25 }, "give up 20.0%"},
		"errors in the fault":        {30, 50, func(p *reports.SeriesPoint) { p.Errors = 100 * (p.Second / 30) }, ""},
	} {
		use := []reports.ResourceUse{{Resource: reports.ResourceNetworkOut, UsedPercent: c.used}}
		r := &reports.Result{Headroom: []reports.Headroom{{Phase: reports.HeadroomHealthy, ToSeconds: float64(c.seconds), Resources: use}}}
		for second := range int64(40) {
			r.Series = append(r.Series, reports.SeriesPoint{Second: second, Acked: 100, ProduceP99: 5, E2EP99: 9})
			c.change(&r.Series[second])
		}
		if got := unsustained(&spec.Scenario{}, r); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: %q", name, got)
		}
	}
}

// Goal: a state without delays is not sustained with a full resource, and a scale model's consumers take longer for a record.
func TestStateWithoutDelays(t *testing.T) {
	s := &spec.Scenario{Scale: 10}
	s.Workload.Consumers = []spec.Consumer{{ProcessingTime: time.Second}}
	state := stateOf(s, &reports.Headroom{Resources: []reports.ResourceUse{{Resource: reports.ResourceCores, UsedPercent: 99}}})
	if state.Exhausted() == nil || state.CalmDelay < 10 {
		t.Errorf("%+v", state)
	}
}
