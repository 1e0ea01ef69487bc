package franzload

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/run/real/load"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// A consumer that does not poll for max.poll.interval.ms, since its application hangs
// or works, leaves its group and is back when the application is; one that polls in
// time stays.
func TestMaxPollInterval(t *testing.T) {
	testtier.Long(t)
	for _, tc := range []struct {
		name, consumer string
		want           []string
	}{
		{"hangs", "stalls: [{ at: 500ms, for: 3s }], config: { max.poll.interval.ms: 300, ", []string{"join", "leave", "join", "leave"}},
		{"hangs for less", "stalls: [{ at: 500ms, for: 3s }], config: { max.poll.interval.ms: 9000, ", []string{"join", "leave"}},
		{"works", "processing_time: 1s, config: { max.poll.interval.ms: 300, max.poll.records: 1, ", []string{"join", "leave", "join", "leave"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			got := membership(t, tc.consumer)
			if tc.name == "works" { // and may be given the record again, which it had no time to commit
				got = got[:min(len(got), len(tc.want))]
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// oneBroker loads a scenario and has a broker in memory for it, with the topic orders.
func oneBroker(t *testing.T, text string) (*spec.Scenario, *kfake.Cluster) {
	t.Helper()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	return scenariotest.Parse(t, text), cluster
}

// newLibrary returns the clients of a scenario whose time begins now.
func newLibrary(ctx context.Context, t *testing.T, s *spec.Scenario, c Cluster) *Library {
	t.Helper()
	j, err := journal.New(plan.Compile(s).Only(), journal.Options{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(j.Close)
	l := New(load.New(ctx, plan.Compile(s).Only(), j, 1), c)
	t.Cleanup(l.Close)
	return l
}

// membership is what a consumer of five seconds tells its coordinator.
func membership(t *testing.T, consumer string) (told []string) {
	t.Helper()
	s, cluster := oneBroker(t, fmt.Sprintf(`
name: max-poll-interval
duration: 5s
cluster: { zones: [a], controllers: { count: 1 }, brokers: { per_zone: 1, config: { offsets.topic.replication.factor: 1 } } }
topics: { orders: { partitions: 1, replication.factor: 1 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: shared-iterations, records: 1, message_size: 100B }
  consumers:
    - { name: reader, group: readers, topic: orders, %s auto.offset.reset: earliest } }
`, consumer))
	var mu sync.Mutex
	note := func(word string) func(kmsg.Request) (kmsg.Response, error, bool) {
		return func(kmsg.Request) (kmsg.Response, error, bool) {
			cluster.KeepControl()
			mu.Lock()
			defer mu.Unlock()
			if len(told) == 0 || told[len(told)-1] != word { // a member without an id joins twice
				told = append(told, word)
			}
			return nil, nil, false
		}
	}
	cluster.ControlKey(int16(kmsg.JoinGroup), note("join"))
	cluster.ControlKey(int16(kmsg.LeaveGroup), note("leave"))
	l := newLibrary(t.Context(), t, s, Cluster{Seeds: cluster.ListenAddrs()})
	ctx, cancel := context.WithTimeout(t.Context(), s.Duration)
	defer cancel()
	if err := l.Start(l, ctx, ctx); err != nil {
		t.Fatal(err)
	}
	l.AwaitConsumers()
	mu.Lock()
	defer mu.Unlock()
	return slices.Clone(told)
}

// An interrupted run waits for no answers: here they never come.
func TestInterruptedProducer(t *testing.T) {
	t.Parallel()
	s, cluster := oneBroker(t, `
name: interrupted
duration: 1h
cluster: { zones: [a], controllers: { count: 1 }, brokers: { per_zone: 1 } }
topics: { orders: { partitions: 1, replication.factor: 1 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: shared-iterations, records: 1, message_size: 100B,
        config: { request.timeout.ms: 900000, delivery.timeout.ms: 7200000 } }
`)
	ctx, interrupt := context.WithCancel(t.Context())
	cluster.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
		interrupt()
		return nil, nil, true
	})
	l := newLibrary(ctx, t, s, Cluster{Seeds: cluster.ListenAddrs()})
	if err := l.Start(l, ctx, ctx); err != nil {
		t.Fatal(err)
	}
	l.AwaitProducers()
}

// A poll ends before a record that the application cannot deserialize, unless it skips that.
func TestPoisonPillEndsAPoll(t *testing.T) {
	l := New(&load.Workload{Plan: plan.Compile(&spec.Scenario{Topics: []spec.Topic{{Name: "orders"}}}).Only()}, Cluster{})
	l.Poison(lin.Partition{Index: 1}, 5)
	for policy, want := range map[string]int{"crash": 2, "skip": 4} {
		var fetched kgo.FetchPartition
		fetched.Partition = 1
		for _, offset := range []int64{3, 4, 6, 7} { // 5 is a marker
			fetched.Records = append(fetched.Records, &kgo.Record{Offset: offset})
		}
		fetches := kgo.Fetches{{Topics: []kgo.FetchTopic{{Topic: "orders", Partitions: []kgo.FetchPartition{fetched}}}}}
		at := l.stumbles(&spec.Consumer{OnPoisonPill: policy}, fetches)
		if got := fetches.NumRecords(); got != want || policy == "crash" && at["orders"][1].Offset != 6 {
			t.Errorf("%s: %d records, want %d; the group goes on at %v", policy, got, want, at)
		}
	}
}
