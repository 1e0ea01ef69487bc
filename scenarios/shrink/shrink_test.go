package shrink_test

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
	"github.com/windtunnel/windtunnel/scenarios/shrink"
)

// Goal: what is irrelevant to a failure goes, what it needs stays, and the
// number of attempts is bounded.
// Method: made-up failures that depend on known parts of a large scenario.

const large = `
name: large
duration: 1h
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { nodes: [a, a, b, c, c] }
  brokers: { count: 7, config: { log.retention.hours: 1, group.max.size: 10 } }
topics:
  orders: { partitions: 40, replication.factor: 3, config: { min.insync.replicas: 2, retention.ms: 5000 } }
  other: { partitions: 4, replication.factor: 2 }
workload:
  producers:
    - { name: p1, count: 5, topic: orders, executor: constant-arrival-rate, rate: 900/s, message_size: 5KiB }
    - { name: p2, topic: other, executor: shared-iterations, records: 100000 }
  consumers:
    - { name: c1, group: g1, count: 4, topic: [orders, other], pauses: [{ at: 1m, for: 1m }, { at: 5m, for: 10s }], config: { auto.offset.reset: earliest } }
timeline:
  - { at: 1m, for: 10s, fault: zone_outage, target: { zone: b } }
  - { at: 2m, fault: kill, target: { random: 2 }, restart_after: 3s }
  - { at: 3m, for: 40s, fault: pause, target: { nodes: [broker-1, controller-2] } }
  - { at: 6m, for: 1m, fault: link, zones: [a, b], latency: 20ms, loss: 1% }
expect: { safety: [all_read], after_heal: { in_sync_replicas: { reach: 100%, within: 1m } } }
`

func TestShrink(t *testing.T) {
	attempts, tried := 0, map[string]bool{}
	needs := func(s *spec.Scenario, seed uint64) bool {
		attempts++
		text := string(spec.Marshal(s))
		if tried[text] {
			t.Errorf("tried twice:\n%s", text)
		}
		tried[text] = true
		if seed != 7 {
			t.Fatalf("tried with seed %d", seed)
		}
		paused := false
		for i := range s.Timeline {
			paused = paused || s.Timeline[i].Fault == "pause" && len(s.Timeline[i].Target.Nodes) > 0
		}
		return paused && s.Topics[0].Partitions >= 10 && s.Workload.Producers[0].Rate().Count >= 100
	}
	got := string(spec.Marshal(shrink.Shrink(scenariotest.Parse(t, large), 7, needs)))
	want := `name: large
duration: 2s
settle: 90s

cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { nodes: [a] }
  brokers: { count: 1 }

topics:
  orders: { partitions: 10, replication.factor: 1 }

workload:
  producers:
    - { name: p1, topic: orders, executor: constant-arrival-rate, rate: 113/s, message_size: 32B }

timeline:
  - { at: 1s, for: 200ms, fault: pause, target: { node: broker-1 } }

expect:
  minimums: { faults: 1 }
`
	if attempts > shrink.AttemptsMax {
		t.Errorf("%d attempts, at most %d are allowed", attempts, shrink.AttemptsMax)
	}
	t.Logf("%d attempts", attempts)
	if got != want {
		t.Errorf("got\n%s", got)
	}
}

// A failure that does not come back is left as it is.
func TestShrinkFlaky(t *testing.T) {
	testtier.Long(t)
	s := scenariotest.Parse(t, large)
	if got := shrink.Shrink(s, 7, func(*spec.Scenario, uint64) bool { return false }); got != s {
		t.Errorf("a scenario that never failed was changed:\n%s", spec.Marshal(got))
	}
}
