package realfault

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/run/real/proxy"
	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// A replica goes to the zone that it was in, or else to one that has none yet, and
// there to whom has the least to do.
func TestSuccessor(t *testing.T) {
	zones := map[int32]string{2: "b", 3: "c", 4: "b", 5: "d", 6: "a"}
	load := map[int32]int{4: 1, 5: 7, 6: 9}
	leaving := &process.Node{Node: plan.Node{Node: spec.Node{ID: 1, Zone: "a"}}}
	for _, c := range []struct {
		replicas, alive []int32
		want            int32 // 0 is nobody
	}{
		{[]int32{1, 2, 3}, []int32{2, 3, 4, 5, 6}, 6},
		{[]int32{1, 2, 3}, []int32{2, 3, 4, 5}, 5},
		{[]int32{1, 2, 3}, []int32{2, 3, 4}, 4},
		{[]int32{1, 2}, []int32{2, 3, 5}, 3},
		{[]int32{1, 2, 3}, []int32{2, 3}, 0},
	} {
		var brokers kadm.BrokerDetails
		for _, id := range c.alive {
			zone := zones[id]
			brokers = append(brokers, kadm.BrokerDetail{NodeID: id, Rack: &zone})
		}
		got, found := successorOf(leaving, c.replicas, brokers, load)
		if found != (c.want != 0) || found && got != c.want {
			t.Errorf("of %v, %d takes the replica that 1 has of %v; want %d", c.alive, got, c.replicas, c.want)
		}
	}
}

// A fault that nothing came near was not injected, whatever it was aimed at.
func TestFaultsThatMeetNothing(t *testing.T) {
	f := runOnStoppedNodes(t, `
name: calm
duration: 10s
cluster: { zones: [a, b], controllers: { count: 1 }, brokers: { per_zone: 1 } }
topics: { orders: { partitions: 1, replication.factor: 1 } }
workload: { producers: [{ name: shop, topic: orders, executor: constant-arrival-rate, rate: 1/s }] }
timeline:
  - { at: 0s, for: 1ms, fault: partition, between: [[a], [b]] }
  - { at: 0s, for: 1ms, fault: link, between: [[a], [b]], latency: 1ms }
  - { at: 0s, for: 1ms, fault: hold_rpc, api: Fetch, from: { node: broker-2 }, to: { node: broker-1 } }
  - { at: 0s, for: 1ms, fault: dns, target: { node: broker-2 }, fail: true }
  - { at: 0s, fault: dns, target: { node: broker-2 }, change_ip: true }
  - { at: 0s, fault: reset_connections, target: { node: broker-2 } }
  - { at: 0s, for: 1ms, fault: kill, target: { node: broker-2 } }
`)
	var missed []string
	for _, reason := range f.Missed {
		missed = append(missed, reason.Text)
	}
	slices.Sort(missed)
	want := []string{
		"dns at 0s had no effect: broker-2 had no connection",
		"dns at 0s had no effect: broker-2 made no DNS lookup",
		"hold_rpc at 0s had no effect: node broker-2 sent node broker-1 no Fetch",
		"kill at 0s had no effect: broker-2 was not running",
		"link at 0s had no effect: no traffic crossed it",
		"partition at 0s had no effect: no traffic crossed it",
		"reset_connections at 0s had no effect: broker-2 had no connection",
	}
	if diff := cmp.Diff(want, missed); diff != "" || len(f.Done) > 0 {
		t.Errorf("%d faults were injected (-want +got):\n%s", len(f.Done), diff)
	}
}

// Goal: a kill hits the controller that shares its process with the broker.
func TestKillHitsBothCombinedNodes(t *testing.T) {
	f := runOnStoppedNodes(t, `
name: combined
duration: 10s
cluster: { zones: [a, b], controllers: { nodes: [b], combined_with: [broker-2] }, brokers: { per_zone: 1 } }
topics: { orders: { partitions: 1, replication.factor: 1 } }
workload: { producers: [{ name: shop, topic: orders, executor: constant-arrival-rate, rate: 1/s }] }
timeline: [{ at: 0s, for: 1ms, fault: kill, target: { node: broker-2 } }]
`)
	if len(f.Missed) != 1 || !strings.Contains(f.Missed[0].Text, "broker-2,controller-1") {
		t.Errorf("the kill was not aimed at both nodes: %v", f.Missed)
	}
}

func runOnStoppedNodes(t *testing.T, scenario string) timeline.Report {
	s := plan.Compile(scenariotest.Parse(t, scenario)).Only()
	network := proxy.New(1, nil)
	t.Cleanup(network.Close)
	cluster, err := process.NewCluster(s, process.Brokerd{Path: "true"}, t.TempDir(), network)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	for _, n := range cluster.Nodes { // they belong to the cluster, and are down
		if err := n.Start(); err != nil {
			t.Fatal(err)
		}
		n.Kill()
		if err := n.Wait(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	j, err := journal.New(s, journal.Options{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(j.Close)
	f := New(Run{Plan: s, Seed: 1, Journal: j, Loading: t.Context(), Say: func(string) {}}, Processes{Cluster: cluster, Network: network})
	f.Timeline.Start(t.Context()).Wait(nil)
	return f.Timeline.Report()
}
