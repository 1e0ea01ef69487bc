package recorder

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simfault"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
	"github.com/windtunnel/windtunnel/sim"
)

const oneLeader = `
name: one-leader
duration: 20s
cluster: { zones: 1, controllers: 1, brokers: { count: 3, config: { offsets.topic.num.partitions: 1 } } }
topics: { orders: { partitions: 1, replication.factor: 3, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } } }
workload:
  producers: [{ name: shop, topic: orders, rate: 10/s }]
  consumers: [{ name: reader, group: readers, topic: orders, CONSUMER }]
timeline: [TIMELINE]
`

// record simulates the scenario's duration.
func record(t *testing.T, timeline, consumer string) *Recorder {
	s := scenariotest.Parse(t, strings.NewReplacer("TIMELINE", timeline, "CONSUMER", consumer).Replace(oneLeader))
	c := simcluster.New(plan.Compile(s).Only())
	faults, r := simfault.New(c, 1), New(c)
	if err := c.Start(simcluster.Options{Seed: 1, Timelines: []sim.Timeline{faults}, Operator: faults, Observers: []sim.Observer{r}}); err != nil {
		t.Fatal(err)
	}
	for r.Start(); c.World.Next() <= history.Origin.Add(s.Duration); c.World.StepOne() {
		r.Advance(c.World.Next())
	}
	r.Finish()
	return r
}

// Goal: the largest part of a stall is what the fault made the clients wait for, on the node that it hit.
func TestLargestWait(t *testing.T) {
	for _, c := range []struct {
		timeline, consumer string
		reason             Reason
		node               string
	}{
		{"{ at: 2s, for: 15s, fault: kill, target: { node: broker-1 } }", "", LeaderUnfenced, "broker-1"},
		{"{ at: 2s, for: 5s, fault: pause, target: { node: broker-2 } }", "", FollowerUnfenced, "broker-2"},
		{"{ at: 2s, for: 5s, fault: partition, between: [[broker-1], [broker-3]] }", "", FollowerCut, "broker-3"},
		{"", "stalls: [{ at: 2s, for: 5s }]", Hung, "reader-1"},
	} {
		r := record(t, c.timeline, c.consumer)
		track := &r.Partitions[0][0].Produce
		if c.consumer != "" {
			track = &r.Groups[0].Partitions[0][0].Fetch
		}
		parts := track.Within(history.Span{From: history.Origin, To: history.Origin.Add(20 * time.Second)})
		if len(parts) == 0 {
			t.Fatalf("%s%s: no stall was recorded", c.timeline, c.consumer)
		}
		largest := slices.MaxFunc(parts, func(a, b Part) int { return int(a.Time - b.Time) })
		if largest.Reason != c.reason || r.cluster.Hosts[largest.Node].Name != c.node || largest.Time < 4*time.Second {
			t.Errorf("%s%s: %+v", c.timeline, c.consumer, largest)
		}
	}
}

// Goal: a healthy run records no stall.
func TestHealthyRun(t *testing.T) {
	r := record(t, "", "")
	for _, e := range r.Partitions[0][0].Produce.Episodes() {
		if e.Length() >= history.StallMin {
			t.Errorf("%+v", e)
		}
	}
	if len(r.Profile.Rows) == 0 || slices.ContainsFunc(r.Profile.Rows, func(row Row) bool { return row.Oldest.Age >= history.StallMin }) {
		t.Errorf("%+v", r.Profile.Rows)
	}
}
