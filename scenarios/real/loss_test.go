package real

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/support"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: a real run finds each kind of loss that the simulation does, and no other violation. The timeouts are short, so
// that a fault of five seconds ends in an election. cases_test.go has such runs with Kafka's defaults.

// lossScenario has one partition on broker-1 and broker-2, and 50 records a second. Its blanks are the topic's
// properties, the producer's acks, the consumers, and the timeline.
const lossScenario = `
name: loss
duration: 12s
cluster:
  zones: [a, b, c]
  controllers: { nodes: [c] }
  brokers:
    per_zone: 1
    start_time: 100ms..200ms
    config:
      broker.session.timeout.ms: 3000
      broker.heartbeat.interval.ms: 300
      replica.lag.time.max.ms: 3000
      group.initial.rebalance.delay.ms: 0
      offsets.topic.num.partitions: 1
topics:
  orders: { partitions: 1, replication.factor: 2, replicas: [[1, 2]], config: { min.insync.replicas: 1, %s } }
workload:
  producers: [{ name: shop, topic: orders, zone: a, rate: 50/s, config: { acks: %s, metadata.max.age.ms: 500 } }]
  consumers: [%s]
timeline: [%s]
expect: { loss: some }
`

const (
	unclean = "unclean.leader.election.enable: true"
	billing = "{ name: billing, group: billing, topic: orders, zone: c, config: { auto.offset.reset: earliest, metadata.max.age.ms: 500 } }"
	// A broker that has forgotten a producer takes any of its requests for the first, and so can reorder them.
	oneAtATime = "all, enable.idempotence: false, max.in.flight.requests.per.connection: 1"
	// The follower is down while the leader takes records, and then the only replica.
	followerTakesOver = `{ at: 2s, for: 7s, fault: kill, target: { node: broker-2 } }, { at: 8s, for: 4s, fault: kill, target: { node: broker-1 } }`
	// The leader goes on taking the records of the producer in its zone.
	leaderCutOff = `{ at: 2s, for: 7s, fault: partition, between: [[a], [b, c]] }`
	// Both replicas are down while the disk of each is replaced.
	bothDown = `{ at: 6s, for: 2s, fault: kill, target: { nodes: [broker-1, broker-2] } }, `
)

var lossKinds = []struct{ name, config, acks, consumers, timeline string }{
	{"an unclean election", unclean, "all", billing, followerTakesOver},
	{"an unclean election without a consumer", unclean, "all", "", followerTakesOver},
	{"acks=1 and a leader that is cut off", "", "1", billing, leaderCutOff},
	{"acks=0 and a leader that is cut off", "", "0", billing, leaderCutOff},
	{"lost disks", unclean, oneAtATime, billing, bothDown + `{ at: 7s, fault: disk, lose: true, target: { nodes: [broker-1, broker-2] } }`},
	{"old backups", unclean, oneAtATime, billing, bothDown + `{ at: 7s, operator: restore_backup, age: 5s, target: { nodes: [broker-1, broker-2] } }`},
}

func TestEveryKindOfLossIsFound(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	for _, kind := range lossKinds {
		t.Run(kind.name, func(t *testing.T) {
			t.Parallel()
			s := scenariotest.Parse(t, fmt.Sprintf(lossScenario, kind.config, kind.acks, kind.consumers, kind.timeline))
			simulated, real := simulate(t, s), runOnBrokerd(t, s)
			compareLoss(t, simulated, real)
		})
	}
}

// compareLoss allows for a failover that takes longer in one world.
func compareLoss(t *testing.T, simulated, real *reports.Result) {
	t.Helper()
	want, got := simulated.Records.Lost, real.Records.Lost
	if want == 0 || got < want*2/3 || got > want*4/3 || real.Verdict != simulated.Verdict || real.AnomaliesTotal > 0 {
		t.Error(reports.Worlds(simulated, real, "", false))
	}
}

func simulate(t *testing.T, s *spec.Scenario) *reports.Result {
	t.Helper()
	outcome, err := runner.Run(s, runner.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	return outcome.Result
}

func runOnBrokerd(t *testing.T, s *spec.Scenario) *reports.Result {
	t.Helper()
	res, err := Run(t.Context(), s, Options{Brokerd: builtBrokerd(), Dir: filepath.Join(t.TempDir(), "cluster"), Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// The page cache outlives a process, so a real run cannot lose unsynced data. Its report must say so.
func TestLossOfUnsyncedDataIsNamed(t *testing.T) {
	timeline := `{ at: 6s, for: 2s, fault: power_loss, target: { nodes: [broker-1, broker-2] } }`
	s := scenariotest.Parse(t, fmt.Sprintf(lossScenario, "", "all", "", timeline))
	s.Cluster.Brokers.StartTime = nil // which a real run would name too
	if lost := simulate(t, s).Records.Lost; lost == 0 || len(notChecked(support.Brokerd, plan.Compile(s).Only())) != 1 {
		t.Errorf("the simulation loses %d records, and a real run says %q", lost, notChecked(support.Brokerd, plan.Compile(s).Only()))
	}
	s.Cluster.Disks.Flush.Mode = spec.FlushBeforeAck
	if said := notChecked(support.Brokerd, plan.Compile(s).Only()); len(said) > 0 {
		t.Errorf("nothing is unsynced, and a real run says %q", said)
	}
}

// Goal: a real run names the hardware that it ignores, and no unsynced data that Apache Kafka's run removes.
func TestWhatARealRunLeavesUnchecked(t *testing.T) {
	const text = `
name: a
duration: 20s
cluster: { zones: 3, controllers: 1, brokers: { count: 3, cores: 2 }, disks: { lose_unsynced: true } }
topics: { t: { partitions: 1, replication.factor: 3 } }
workload: { producers: [{ name: p, topic: t, rate: 1/s }] }
timeline: [{ at: 1s, for: 1s, fault: power_loss, target: one }]`
	s := plan.Compile(scenariotest.Parse(t, text)).Only()
	for kafka, want := range map[*Kafka]int{nil: 2, {}: 1} {
		if said := notChecked(engineOf(kafka), s); len(said) != want || !strings.HasPrefix(said[0], "the effect of cores") {
			t.Errorf("%q", said)
		}
	}
}
