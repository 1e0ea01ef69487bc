package drill

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

func load(t *testing.T, cluster, topic string) *spec.Scenario {
	t.Helper()
	s, err := spec.Load([]byte(`
name: test
duration: 10m
cluster: { `+cluster+` }
topics: { orders: { partitions: 1, `+topic+` } }
workload:
  producers: [{ name: shop, topic: orders, rate: 1/s, stages: [{ duration: 5m, target: 9/s }], start_at: 2m }]
  consumers: [{ name: billing, group: billing, topic: orders, count: 2, pauses: [{ at: 5m, for: 1s }] }]
`), "test.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return s
}

var all = Standard()

func named(name string) *Drill {
	return all[slices.IndexFunc(all, func(d *Drill) bool { return d.Name == name })]
}

// Every drill fits a cluster that has what it needs. On a single node it fits, or says why not.
func TestEveryDrillApplies(t *testing.T) {
	usual := load(t, "zones: 3, controllers: 3, brokers: 6, disks: { count: 2 }", "replication.factor: 3, config: { retention.ms: 1m }")
	usual.Cluster.Brokers.Ephemeral = true
	usual.Workload.Producers[0].OneBootstrap = true
	usual.Workload.Consumers[0].Config = []spec.KV{{Name: "auto.offset.reset", Value: "earliest"}}
	usual.Workload.Consumers[0].ProcessingTime = time.Millisecond
	latest := usual.Workload.Consumers[0]
	latest.Name, latest.Group = "live", "live"
	latest.Config = []spec.KV{{Name: "auto.offset.reset", Value: "latest"}}
	usual.Workload.Consumers = append(usual.Workload.Consumers, latest)
	single := load(t, "zones: 1, controllers: 1, brokers: { count: 1, config: { offsets.topic.replication.factor: 1 } }",
		"replication.factor: 1")
	for _, d := range Standard() {
		if _, err := d.Apply(usual); (err != nil) != (d.Kind == Region) { // TestDrillsWithTwoClusters has a mirror
			t.Errorf("%s: %v", d.Name, err)
		}
		if _, err := d.Apply(single); err != nil && !errors.As(err, new(NotApplicable)) {
			t.Errorf("%s on one node: %v", d.Name, err)
		}
	}
}

// A drill aims at the nodes whose loss hurts most, and a small topic cannot escape it.
func TestTargets(t *testing.T) {
	for _, c := range []struct {
		drill, cluster, topic, want string
		replicas                    []int32
	}{
		{"broker-crash", "controllers: 3, brokers: 6", "replication.factor: 1, replicas: [[5]]", "broker-5", []int32{5}},
		{"broker-crash", "controllers: { nodes: [b], combined_with: [broker-2] }, brokers: 3", "replication.factor: 2",
			"broker-2 controller-1", []int32{2, 3}},
		{"zone-power-loss", "controllers: { nodes: [a, c, c] }, brokers: 3", "replication.factor: 3",
			"broker-3 controller-2 controller-3", []int32{3, 1, 2}},
		{"zone-power-loss", "controllers: { nodes: [a, b, a] }, brokers: { nodes: [a, b, a, b] }, managed_by: msk", "replication.factor: 2",
			"broker-1 broker-3 controller-1", []int32{1, 2}},
		{"zone-power-loss", "controllers: 3, brokers: { nodes: [a, b, c, b], racks: false }", "replication.factor: 3",
			"broker-2 broker-4 controller-2", []int32{2, 4, 1}},
	} {
		s, err := named(c.drill).Apply(load(t, "zones: [a, b, c], "+c.cluster, c.topic))
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(s.Timeline[0].Target.Nodes, " ")
		if replicas := s.Cluster.Placement(&s.Topics[0])[0]; got != c.want || !slices.Equal(replicas, c.replicas) {
			t.Errorf("%s of %s hits %s with replicas %v, want %s with %v", c.drill, c.cluster, got, replicas, c.want, c.replicas)
		}
	}
}

// A partition takes a name for a zone if it can, so a drill must name the instances of a client that has a zone's name.
func TestClientWithTheNameOfAZone(t *testing.T) {
	s, err := named("zone-cut-off").Apply(load(t, "zones: [a, b, billing], controllers: 3, brokers: 3", "replication.factor: 3"))
	if err != nil {
		t.Fatal(err)
	}
	if outside := strings.Join(s.Timeline[0].Between()[1], " "); !strings.HasSuffix(outside, " shop billing-1 billing-2") {
		t.Errorf("outside the zone are %s", outside)
	}
}

// Small topics that differ only in their readers are not all led by the victim, which would overload it.
func TestPlacesOneTopicOfEachKind(t *testing.T) {
	base := load(t, "zones: 3, controllers: 3, brokers: 6", "replication.factor: 3")
	unread := base.Topics[0]
	unread.Name = "unread"
	base.Topics = append(base.Topics, unread)
	base.Workload.Producers[0].Topics = []string{"orders", "unread"}
	s, err := named("broker-crash").Apply(base)
	if err != nil {
		t.Fatal(err)
	}
	if s.Topics[0].Replicas == nil || s.Topics[1].Replicas != nil {
		t.Errorf("the replicas are %v and %v", s.Topics[0].Replicas, s.Topics[1].Replicas)
	}
}

// A StatefulSet waits for readiness, and an operator for the ISR.
func TestRollFollowsTheDeployment(t *testing.T) {
	for by, want := range map[string]string{"statefulset": "ready", "strimzi": "in_sync"} {
		s, err := named("rolling-restart").Apply(load(t, "zones: 3, controllers: 3, brokers: 3, managed_by: "+by, "replication.factor: 3"))
		if err != nil || s.Timeline[0].WaitFor() != want {
			t.Errorf("%s does not wait for %s: %v", by, want, err)
		}
	}
}

// A drill is skipped without what it needs, but still tests the cure that takes the need away.
func TestNeeds(t *testing.T) {
	weak := load(t, "zones: 3, controllers: 3, brokers: { count: 3, ephemeral: true }", "replication.factor: 3")
	cured := load(t, "zones: 3, controllers: 3, brokers: 3", "replication.factor: 3")
	if _, err := named("pods-deleted").For(cured).Apply(cured); !errors.As(err, new(NotApplicable)) {
		t.Errorf("it is not skipped: %v", err)
	}
	if s, err := named("pods-deleted").For(weak).Apply(cured); err != nil || len(s.Timeline) != 1 {
		t.Errorf("it does not run with the disks kept: %v", err)
	}
}
