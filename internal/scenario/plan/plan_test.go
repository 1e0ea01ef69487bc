package plan_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

const small = `
name: small
duration: 30s
cluster:
  zones: [a, b]
  controllers: 1
  disks: { iops: 1000 }
  brokers: { count: 3, overrides: [{ nodes: [broker-2], disks: { iops: 400 } }] }
topics: { orders: { partitions: 2, replication.factor: 2 } }
workload:
  producers: [{ name: shop, count: 3, topic: orders, rate: 100/s }, { name: bulk, zone: b, topic: orders, records: 500 }]
  consumers: [{ name: reader, group: readers, topic: orders }]
timeline:
  - { at: 5s, for: 5s, fault: disk, target: one, iops: 50 }
  - { at: 10s, operator: add_brokers, zones: [b] }
`

// Goal: a plan lists every node with its own machine, every client with its zone, and every event with its keys.
func TestCompile(t *testing.T) {
	p := plan.Compile(scenariotest.Parse(t, small)).Only()
	var nodes []string
	for _, n := range p.Nodes {
		nodes = append(nodes, fmt.Sprint(n.Name, " ", n.Zone, " ", n.Machine.Disks.IOPS))
	}
	if want := []string{"broker-1 a 1000", "broker-2 b 400", "broker-3 a 1000", "broker-4 b 1000", "controller-1 a 1000"}; !slices.Equal(nodes, want) {
		t.Errorf("the nodes are %q", nodes)
	}
	want := []plan.Client{
		{Name: "shop-1", Zone: "a"}, {Name: "shop-2", Zone: "b", Index: 1}, {Name: "shop-3", Zone: "a", Index: 2}, {Name: "bulk-1", Zone: "b", Entry: 1},
	}
	if !slices.Equal(p.Producers, want) || !slices.Equal(p.Consumers, []plan.Client{{Name: "reader-1", Zone: "a"}}) {
		t.Errorf("the clients are %v and %v", p.Producers, p.Consumers)
	}
	disk := &p.Timeline[0]
	if keys, ok := disk.Action.(*spec.DiskFault); !ok || keys.IOPS != 50 || !disk.Has(spec.ThrottlesDisk) || disk.Has(spec.TakesDown) {
		t.Errorf("the first event is %+v", disk.Action)
	}
	if p.FullSize != p || !p.AnyEvent(spec.AddsBrokers) || !plan.Executes[*spec.SharedIterations](&p.Workload.Producers[1]) {
		t.Error("the size, the second event or the second executor is wrong")
	}
}

// Goal: with a scale, the nodes and the events are the model's, and FullSize keeps what the user wrote.
func TestCompileAModel(t *testing.T) {
	p := plan.Compile(scenariotest.Parse(t, small+"scale: 1/10\n")).Only()
	for want, of := range map[int64]*plan.Cluster{1: p, 10: p.FullSize} {
		if node, event := of.Nodes[1].Machine.Disks.IOPS, of.Timeline[0].Action.(*spec.DiskFault).IOPS; node != 40*want || event != 5*want {
			t.Errorf("broker-2 has %d operations a second, and %d in the fault; want %d and %d", node, event, 40*want, 5*want)
		}
	}
}
