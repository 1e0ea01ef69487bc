package cause_test

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// withMembers returns a scenario with two partitions, and a group of two members that have some keys.
func withMembers(t *testing.T, keys string, changes ...string) string {
	t.Helper()
	return apply(t, base, append([]string{"topics.orders={ partitions: 2, replication.factor: 3 }", producer + "keys=uniform",
		"workload.consumers=[{ name: c, group: g, topic: orders, count: 2, " + keys + " }]"}, changes...)...)
}

const restartOfMember = "timeline=[{ at: 8s, fault: kill, target: { clients: [c-1] }, restart_after: 3s }]"

// Goal: only the slowed member is blamed for late polls, and for no longer than reads have stalled.
func TestTheSlowedMemberOverruns(t *testing.T) {
	t.Parallel()
	r := simulate(t, scenariotest.Parse(t, withMembers(t,
		"processing_time: 500ms, config: { max.poll.records: 10, max.poll.interval.ms: 6000 }", "duration=60s", during+"rebalances=count==0",
		"timeline=[{ at: 40s, for: 15s, fault: slow_application, target: { clients: [c-1] }, processing_time: 700ms }]")))
	var waited, stalled float64
	for _, p := range r.Causes[0].Parts {
		waited += p.Seconds
	}
	for _, u := range r.Unavailability {
		stalled = max(stalled, u.FetchLongestSeconds)
	}
	text := reports.Brief(r, false)
	if !strings.Contains(text, "c-1 needed up to 7 s") || strings.Contains(text, "c-2 overrunning") || waited > stalled+0.01 {
		t.Error(text)
	}
}

// Goal: the cause names the fatal error of a member that cannot rejoin.
func TestFatalErrorAfterARestart(t *testing.T) {
	t.Parallel()
	r := simulate(t, scenariotest.Parse(t, withMembers(t, "instance_ids: true, config: { group.protocol: consumer }",
		restartOfMember, during+"fetch_unavailability=max<5s")))
	if !strings.Contains(r.Causes[0].Text, "times (UNRELEASED_INSTANCE_ID)") {
		t.Error(reports.Brief(r, false))
	}
}

// Goal: the cause has both rates of a group that cannot keep up, and the size that could.
func TestGroupSlowerThanItsInput(t *testing.T) {
	t.Parallel()
	for change, want := range map[string]string{
		"workload.consumers.c.count=3": "4.44 records/s, and 10 arrive. It needs at least 5 consumers and 5 partitions.",
		topic + "partitions=5":         "4.44 records/s, and 10 arrive. It needs at least 5 consumers.",
		producer + "rate=3/s":          "",
	} {
		r := simulate(t, scenariotest.Parse(t, withMembers(t, "processing_time: 450ms", always+"e2e_latency=p95<100ms", change)))
		if _, got, _ := strings.Cut(r.Causes[0].Text, "slower than its input: it can process "); got != want {
			t.Errorf("%s:\n%s", change, reports.Brief(r, false))
		}
	}
}

// Goal: a slow record whose offset was committed early is not said to come again.
func TestSlowRecordThatIsCommittedEarly(t *testing.T) {
	t.Parallel()
	r := simulate(t, scenariotest.Parse(t, withMembers(t,
		"client: librdkafka, config: { max.poll.interval.ms: 10000, session.timeout.ms: 10000 }", "duration=30s", "expect.recovery=20s",
		during+"fetch_unavailability=max<3s", "timeline=[{ at: 8s, fault: poison_pill, partition: orders/0, processing_time: 15s }]")))
	if !strings.Contains(r.Causes[0].Text, "so the consumer is removed from its group.") {
		t.Error(reports.Brief(r, false))
	}
}

// Goal: a member that cannot validate its position without its coordinator is not said to wait for a fetch of its other partitions.
func TestStallWithoutACoordinator(t *testing.T) {
	t.Parallel()
	r := simulate(t, scenariotest.Parse(t, `
name: no-coordinator
duration: 50s
cluster: { zones: 1, controllers: 3, brokers: { count: 3, config: { offsets.topic.replication.factor: 1 } } }
topics: { logs: { partitions: 6, replication.factor: 3 } }
workload:
  producers: [{ name: app, topic: logs, rate: 20/s }]
  consumers: [{ name: proc, group: proc, topic: logs }]
timeline: [{ at: 8s, for: 35s, fault: kill, target: { coordinator_of: proc } }]
expect: { during_fault: { fetch_unavailability: max<15s } }
`))
	if !strings.Contains(r.Causes[0].Parts[0].Text, "coordinator") {
		t.Error(reports.Brief(r, false))
	}
}

// Goal: a client that knows only a dead broker is not said to back off.
func TestStallWithOnlyDeadBrokersInTheMetadata(t *testing.T) {
	t.Parallel()
	r := simulate(t, scenariotest.Parse(t, `
name: stale
duration: 100s
cluster: { release: "3.6", zones: 1, controllers: 1, brokers: 2 }
topics: { logs: { partitions: 1, replication.factor: 2, replicas: [[1, 2]] } }
workload: { producers: [{ name: app, topic: logs, rate: 5/s, config: { acks: 1 } }] }
timeline:
  - { at: 5s, for: 15s, fault: kill, target: { node: broker-1 } }
  - { at: 40s, for: 50s, fault: kill, target: { node: broker-2 } }
expect: { during_fault: { produce_unavailability: max<15s } }
`))
	if r.Causes[0].Kind != reports.CauseStaleMetadata {
		t.Error(reports.Brief(r, false))
	}
}
