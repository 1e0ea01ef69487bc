package spec

import (
	"fmt"
	"testing"
)

// Goal: a grace period and a leak towards a limit count as crashes of brokers, although no fault kills one.
func TestUncleanRestartsWithoutAKill(t *testing.T) {
	const file = `
name: crashes
duration: 20s
cluster: { zones: 3, controllers: 1, brokers: { count: 3, %s } }
topics: { t: { partitions: 1, replication.factor: 3 } }
workload: { producers: [{ name: p, topic: t, rate: 1/s, new_clients: { connections: 2, %s } }] }
timeline: [{ at: 1s, operator: restart, target: { nodes: [broker-1, broker-2] } }]
`
	for _, c := range []struct {
		brokers, clients string
		want             int
	}{
		{"tls: true", "rate: 9000/s, leak: true", 0},
		{"heap: 1GiB", "rate: 9000/s", 0},
		{"heap: 1GiB", "rate: 8000/s, leak: true", 3},
		{"heap: 1GiB", "rate: 7000/s, leak: true", 0},
		{"heap: 1GiB, tls: true", "rate: 300/s, leak: true", 3},
		{"open_files: 4118", "rate: 50/s, leak: true", 0},
		{"open_files: 4118", "rate: 51/s, leak: true", 3},
		{"open_files: 4118", "rate: 1/s, leak: true, age: 1h", 3},
		{"termination_grace_period: 1s", "rate: 1/s", 2},
	} {
		s, err := Load(fmt.Appendf(nil, file, c.brokers, c.clients), "crashes.yaml")
		if err != nil {
			t.Fatal(err)
		}
		if got := faultTraits(s, 3).UncleanRestarts; got != c.want {
			t.Errorf("%+v: %d", c, got)
		}
	}
}
