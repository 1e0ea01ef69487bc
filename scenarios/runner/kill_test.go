package runner

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"
	"weak"

	"github.com/windtunnel/windtunnel/broker"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// killing is a scenario in which clients are killed. Their batches are slow to be
// acknowledged, so that some are always on their way.
func killing(t *testing.T, load, timeline string) *spec.Scenario {
	t.Helper()
	return scenariotest.Parse(t, fmt.Sprintf(`
name: killing
duration: 90s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { min.insync.replicas: 2 } }
  network: { cross_zone: { latency: 20ms } }
topics:
  orders: { partitions: 4, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, count: 2, topic: orders, %s, config: { acks: all } }
  consumers:
    - { name: billing, group: billing, count: 2, topic: orders, config: { auto.offset.reset: earliest, enable.auto.commit: false } }
timeline: [%s]
expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_offset_rewind, single_owner, all_read]
checks: { porcupine: 100%% }
`, load, timeline))
}

// Goal: a killed producer takes with it what it had in hand and tells nobody, and the
// process after it goes on with every kind of load.
func TestKilledProducer(t *testing.T) {
	for _, load := range []string{
		"executor: constant-arrival-rate, rate: 100/s",
		"executor: ramping-arrival-rate, rate: 100/s, stages: [{ duration: 1m, target: 300/s }]",
		"executor: constant-vus, vus: 20",
		"executor: shared-iterations, records: 100000, batch_records: 10",
	} {
		name, _, _ := strings.Cut(strings.TrimPrefix(load, "executor: "), ",")
		t.Run(name, func(t *testing.T) {
			testtier.LongUnless(t, name == "constant-vus")
			res := runSeed(t, killing(t, load, "{ at: 10s, for: 30s, fault: kill, target: { clients: shop-1 } }"), 1)
			n := res.Records
			if res.Verdict != reports.Pass || n.Unknown == 0 || n.Failed != 0 || res.ProduceErrors != 0 {
				t.Errorf("%s: %d of unknown outcome, %d failed, %d errors told\n%s", res.Verdict, n.Unknown, n.Failed, res.ProduceErrors, reports.Text(res, false))
			}
			if n.Acked+n.Unknown != n.Offered {
				t.Errorf("%d acknowledged and %d of unknown outcome are not %d offered", n.Acked, n.Unknown, n.Offered)
			}
		})
	}
}

// Goal: a killed consumer does not leave its group: its partitions stand still for a
// session. One that never comes back is not waited for, nor is a group of such.
func TestKilledConsumer(t *testing.T) {
	testtier.Long(t)
	const load = "executor: constant-arrival-rate, rate: 100/s"
	for timeline, stall := range map[string][2]time.Duration{
		"{ at: 10s, fault: kill, target: { clients: billing-1 } }":          {43 * time.Second, 50 * time.Second},
		"{ at: 10s, for: 5s, fault: kill, target: { clients: billing-1 } }": {38 * time.Second, 50 * time.Second},
	} {
		res := runSeed(t, killing(t, load, timeline), 1)
		longest := time.Duration(0)
		for _, u := range res.Unavailability {
			longest = max(longest, time.Duration(u.FetchLongestSeconds*float64(time.Second)))
		}
		if res.Verdict != reports.Pass || longest < stall[0] || longest > stall[1] {
			t.Errorf("%s: %s, a partition stood still for %v, not %v\n%s", timeline, res.Verdict, longest, stall, reports.Text(res, false))
		}
	}
}

// Goal: memory does not grow with the number of faults. Method: brokers that have written
// are killed one by one, and nothing that the run still has leads to them.
func TestDeadBrokersAreCollected(t *testing.T) {
	testtier.Long(t)
	r := prepare(t, load(t, safe, `[{ at: 6s, for: 1s, fault: kill, target: { node: broker-1 } },
  { at: 8s, for: 1s, fault: power_loss, target: { node: broker-2 } }, { at: 10s, operator: restart, target: { node: broker-3 } }]`, "{}"), 1)
	r.until(history.Origin.Add(5 * time.Second))
	var dead []weak.Pointer[broker.Node]
	for _, h := range r.Brokers {
		dead = append(dead, weak.Make(r.Node(h)))
	}
	r.until(history.Origin.Add(40 * time.Second))
	runtime.GC()
	for i, node := range dead {
		if node.Value() != nil {
			t.Errorf("the first process of broker-%d is still in memory", i+1)
		}
	}
	runtime.KeepAlive(r)
}
