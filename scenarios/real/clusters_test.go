package real

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

const twoClusters = `
name: two
duration: 1s
clusters:
  A: { zones: 1, controllers: 1, brokers: 1 }
  B: { zones: 1, controllers: 1, brokers: 1 }
topics: { orders: { cluster: [A, B], partitions: 1, replication.factor: 1 } }
workload: { producers: [{ name: shop, topic: orders, rate: 50/s }] }
`

// Goal: without a program, every entry point refuses several clusters before it starts or fetches anything.
func TestSeveralClustersAreRefused(t *testing.T) {
	s := scenariotest.Parse(t, twoClusters)
	_, run := Run(t.Context(), s, Options{})
	_, find := FindKafka(t.Context(), s, t.TempDir(), nil)
	for i, err := range []error{run, find, CheckForKafka(s), InstallClients(t.Context(), s, nil, nil)} {
		if !errors.Is(err, errSeveralClusters) {
			t.Errorf("call %d: %v", i, err)
		}
	}
	if short, _ := Shorten(s, DefaultLimits()); short != s {
		t.Error("the scenario was shortened")
	}
}

// Goal: what a program's run cannot do with several clusters is refused, and not ignored.
func TestSeveralClustersRefuseWhatIsNotRun(t *testing.T) {
	for keys, want := range map[string]string{
		"mirrors: [{ name: mm2, from: A, to: B, config: { replication.factor: 1 } }]": "remove the key mirrors",
		"links: [{ between: [A, B] }]":                                                       "remove the key links",
		"program: { end_sessions: true }":                                                    "end_sessions",
		"expect: { thresholds: { produce_latency: p99<1s } }":                                "remove the threshold",
		"timeline: [{ at: 0s, for: 1s, fault: partition, between: [[A], [B]] }]":             "an event between clusters",
		"timeline: [{ at: 0s, for: 1s, fault: partition, shape: isolate, target: program }]": "name it with the key cluster",
	} {
		_, err := Run(t.Context(), scenariotest.Parse(t, twoClusters+keys), Options{Guest: new(Guest)})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", keys, err)
		}
	}
}

// Goal: work between two clusters is checked on real brokers, although the source and its copy have the same name.
func TestSeveralClustersWithACopier(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	s := scenariotest.Parse(t, twoClusters+`
settle: 5s
program: { work: [{ from: orders, to: B/orders, match: value }] }
timeline: [{ at: 200ms, for: 500ms, fault: partition, shape: isolate, target: program, cluster: B }]
`)
	for dropped, want := range map[int64]reports.Verdict{-1: reports.Pass, 7: reports.Fail} {
		guest := &Guest{Zone: "a", Run: func(ctx context.Context, v *Visit) error { return copyAllBut(ctx, v, dropped) }}
		res, err := Run(t.Context(), s, Options{Brokerd: builtBrokerd(), Dir: t.TempDir(), Guest: guest})
		if err != nil {
			t.Fatal(err)
		}
		if res.Verdict != want || res.FaultsInjected != 1 || (*res.Program.Work[0].Missing == 1) != (dropped >= 0) {
			t.Error(reports.Text(res, false))
		}
	}
}

func copyAllBut(ctx context.Context, v *Visit, dropped int64) error {
	source, err := kgo.NewClient(kgo.SeedBrokers(v.Clusters()["A"]...),
		kgo.ConsumerGroup("copier"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := kgo.NewClient(kgo.SeedBrokers(v.Clusters()["B"]...))
	if err != nil {
		return err
	}
	defer target.Close()
	for ctx.Err() == nil {
		for _, r := range source.PollFetches(ctx).Records() {
			if r.Offset != dropped {
				target.ProduceSync(ctx, &kgo.Record{Topic: r.Topic, Value: r.Value})
			}
			_ = source.CommitRecords(ctx, r) // the verdict shows whether it worked
		}
	}
	return nil
}
