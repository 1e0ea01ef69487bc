package runner

import (
	"fmt"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// troubled is a scenario in which everything waits for something: a leader dies, a disk is slow and a member is killed.
func troubled(tb testing.TB, partitions, rate int, duration string) *spec.Scenario {
	return scenariotest.Parse(tb, fmt.Sprintf(`
name: troubled
duration: %s
cluster: { zones: [a, b, c], controllers: { per_zone: 1 }, brokers: { per_zone: 2 }, network: { interface: 1Gbit } }
topics: { orders: { partitions: %d, replication.factor: 3, config: { min.insync.replicas: 2 } } }
workload:
  producers: [{ name: shop, count: 2, topic: orders, executor: constant-arrival-rate, rate: %d/s, message_size: 100B, keys: { distribution: uniform } }]
  consumers: [{ name: reader, group: readers, count: 2, topic: orders, config: { session.timeout.ms: 10000 } }]
timeline:
  - { at: 2s, for: 12s, fault: power_loss, target: { node: broker-1 } }
  - { at: 4s, for: 10s, fault: disk, target: { node: broker-2 }, latency: 20ms }
  - { at: 6s, for: 12s, fault: kill, target: { clients: reader-1 } }
`, duration, partitions, rate))
}

func TestRecordingDoesNotChangeTheRun(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	var hashes [2]string
	for i, unrecorded := range []bool{false, true} {
		out, err := Run(troubled(t, 6, 20, "20s"), Options{Seed: 1, unrecorded: unrecorded})
		if err != nil {
			t.Fatal(err)
		}
		if hashes[i] = out.Result.TraceHash; unrecorded != (len(out.Result.Causes) == 0) {
			t.Errorf("unrecorded: %v, causes: %+v", unrecorded, out.Result.Causes)
		}
	}
	if hashes[0] != hashes[1] {
		t.Errorf("the hash is %s with the recorder and %s without", hashes[0], hashes[1])
	}
}
