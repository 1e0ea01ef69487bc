package drill

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// The drills of a region keep both clusters and move the source's clients. All others run on the first cluster alone.
func TestDrillsWithTwoClusters(t *testing.T) {
	base, err := spec.Load([]byte(`
name: two
duration: 10m
clusters:
  east: { zones: 3, controllers: 3, brokers: 3 }
  west: { zones: 3, controllers: 3, brokers: 3 }
topics: { orders: { cluster: [east, west], partitions: 1, replication.factor: 3 } }
mirrors: [{ name: out, from: east, to: west, start_at: 5m }, { name: back, from: west, to: east }]
workload:
  producers: [{ name: shop, topic: orders, rate: 5/s, zone: east/b }, { name: far, topic: orders, rate: 5/s, cluster: west }]
  consumers: [{ name: billing, group: billing, topic: [orders, west.orders] }, { name: audit, group: audit, topic: east.orders }]
`), "two.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range Standard() {
		s, err := d.For(base).Apply(base)
		if errors.As(err, new(NotApplicable)) && d.Kind != Region {
			continue
		}
		if err != nil {
			t.Fatalf("%s: %v", d.Name, err)
		}
		want := []int{0, 1, 1}
		if d.Kind == Region {
			want = []int{2, 2, 2}
		}
		if diff := cmp.Diff(want, []int{len(s.Clusters), len(s.Workload.Producers), len(s.Workload.Consumers)}); diff != "" {
			t.Errorf("%s: clusters, producers and consumers:\n%s", d.Name, diff)
		}
		if d.Name == "region-lost" {
			moved := [][]string{s.Timeline[1].Target.Clients, s.Timeline[2].Target.Clients}
			if diff := cmp.Diff([][]string{{"billing"}, {"shop"}}, moved); diff != "" {
				t.Error(diff)
			}
		}
	}
}
