package spec

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const twoClusters = `name: two
duration: 1m
clusters:
  main: &three { zones: 3, controllers: 3, brokers: 3 }
  standby: *three
links: [{ between: [main, standby], latency: 20ms }]
topics: { orders: { cluster: main, partitions: 3, replication.factor: 3 } }
mirrors:
  - { name: mm2, from: main, to: standby, topics: [orders], config: { tasks.max: 2 } }
workload:
  producers: [{ name: writer, topic: orders, rate: 50/s }]
  consumers: [{ name: billing, group: billing, topic: orders }]
timeline:
  - { at: 2s, for: 1s, fault: kill, target: { mirror: mm2 } }
  - { at: 4s, for: 1s, fault: kill, target: { node: standby/broker-1 } }
  - { at: 10s, operator: fail_over, target: { clients: [writer] }, to: standby }
`

func TestClustersSurviveBeingWritten(t *testing.T) {
	s, err := Load([]byte(twoClusters), "two.yaml")
	if err != nil {
		t.Fatal(err)
	}
	again, err := Load(Marshal(s), "two.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(Marshal(s)), string(Marshal(again))); diff != "" || again.Topic("main.orders") == nil {
		t.Errorf("the copy is missing, or the text differs:\n%s", diff)
	}
}

func TestErrorsOfClustersHaveTheirPlace(t *testing.T) {
	const identity = "replication.policy.class: IdentityReplicationPolicy"
	for _, c := range []struct{ right, wrong, line, says string }{
		{"from: main", "from: mian", ":9:", `"main"`},
		{"cluster: main", "cluster: mian", ":7:", `"main"`},
		{"[main, standby]", "[main, stanby]", ":6:", `"standby"`},
		{"topics: [orders]", "topics: [order]", ":9:", `"orders"`},
		{"tasks.max", "task.max", ":9:", `"tasks.max"`},
		{"tasks.max", "main.offset.flush.interval.ms", ":9:", "write standby.offset.flush.interval.ms"},
		{"name: billing", "name: main", ":12:", "a cluster has this name"},
		{"mirror: mm2", "mirror: mm3", ":14:", "mm2"},
		{"broker-1", "broker-9", ":15:", "broker-9"},
		{"to: standby }", "to: main }", ":16:", "already uses main"},
		{"standby: *three", "standby: *three\n  c: *three\n  d: *three\n  e: *three", ":8:", "at most 4 clusters"},
		{"tasks.max: 2", identity + " } }\n  - { name: back, from: standby, to: main, config: { " + identity, ":10:", "in a loop"},
	} {
		_, err := Load([]byte(strings.Replace(twoClusters, c.right, c.wrong, 1)), "two.yaml")
		if err == nil || !strings.Contains(err.Error(), "two.yaml"+c.line) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want line %s and %s", c.wrong, err, c.line, c.says)
		}
	}
}
