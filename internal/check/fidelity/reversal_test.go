package fidelity

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

const plainConsumer = "{ name: c, group: g, topic: orders }"

func planOf(t *testing.T, consumer, rest string) *plan.Cluster {
	t.Helper()
	return plan.Compile(scenariotest.Parse(t, fmt.Sprintf(template, -1, consumer, rest))).Only()
}

func held(metric string, compare reports.Relation, limit, value float64) *reports.Result {
	threshold := reports.Threshold{Metric: metric, Compare: compare, Limit: limit, Value: &value, Held: true}
	return &reports.Result{ControllerElections: 1, Thresholds: []reports.Threshold{threshold}}
}

// Goal: a gap casts doubt on a run only where it could reverse the verdict, and only unless the scenario accepts it.
func TestDoubts(t *testing.T) {
	const (
		outage  = "timeline: [{ at: 1s, for: 5s, fault: zone_outage, target: { zone: a } }]\n"
		power   = "timeline: [{ at: 1s, for: 5s, fault: power_loss, target: brokers }]\n"
		login   = "timeline: [{ at: 1s, for: 5s, fault: auth, target: { clients: [%s] } }]\n"
		share   = "{ name: s, group: g, topic: orders, share: true }"
		kafkajs = "{ name: c, client: kafkajs, group: g, topic: orders }"
		writes  = "produce_unavailability"
	)
	noElection, nothing := held(writes, reports.AtMost, 15, 14.5), &reports.Result{}
	noElection.ControllerElections = 0
	for _, c := range []struct {
		consumer, rest string
		result         *reports.Result
		want           string
	}{
		{plainConsumer, outage, held(writes, reports.AtMost, 15, 14.5), "quorum-protocol"},
		{plainConsumer, outage, held("recovery_time", reports.Below, 15, 14.5), "quorum-protocol"},
		{plainConsumer, outage, held(writes, reports.AtMost, 15, 14), ""},
		{plainConsumer, outage, held(writes, reports.AtLeast, 15, 15.5), ""},
		{plainConsumer, outage, held("produce_errors", reports.AtMost, 15, 15), ""},
		{plainConsumer, outage, noElection, ""},
		{plainConsumer, outage + "expect: { accept_gaps: [quorum-protocol] }", held(writes, reports.AtMost, 15, 14.5), ""},
		{plainConsumer, "", held(writes, reports.AtMost, 15, 14.5), ""},
		{plainConsumer, fmt.Sprintf(login, "c"), nothing, "failed-logins"},
		{plainConsumer, fmt.Sprintf(login, "p"), nothing, ""},
		{plainConsumer, "timeline: [{ at: 1s, for: 5s, fault: auth, target: brokers }]", nothing, "failed-logins"},
		{"{ name: c, client: spring-kafka, group: g, topic: orders }", fmt.Sprintf(login, "c"), nothing, ""},
		{kafkajs, fmt.Sprintf(login, "c"), nothing, ""},
		{kafkajs, power, held("redelivered_records", reports.Below, 100, 26), "redelivery-after-rejoin"},
		{kafkajs, power, held("redelivered_records", reports.Below, 100, 25), ""},
		{share, power, &reports.Result{Records: reports.Records{Lost: 1}}, "share-after-loss"},
		{share, power, held("fetch_unavailability", reports.Below, 10, 8.1), "share-state-retries"},
		{share, power, held("fetch_unavailability", reports.Below, 10, 8), ""},
		{share, power, held(writes, reports.Below, 10, 9), ""},
		{plainConsumer, "quotas: [{ client: c, consumer_byte_rate: 1638B }]", nothing, "fetch-above-quota"},
		{plainConsumer, "quotas: [{ client: c, consumer_byte_rate: 1639B }]", nothing, ""},
	} {
		got := Doubts(planOf(t, c.consumer, c.rest), c.result)
		if c.want == "" && len(got) > 0 || c.want != "" && (len(got) != 1 || !strings.Contains(got[0].Text, "add "+c.want+" to")) {
			t.Errorf("%s %s: got %v, want %q", c.consumer, c.rest, got, c.want)
		}
	}
}

// Goal: a run is in doubt where Kafka's syncs could hold its producers back. With these disks, Kafka 4.4 took 145 batches a second in
// virtual time, and its producers did not recover from an outage at 96 batches a second.
func TestIndexSyncs(t *testing.T) {
	const text = `
name: syncs
duration: 60s
cluster: { zones: [a], controllers: 1, brokers: { count: 3 }, disks: { write_latency: 1ms, flush: %s } }
topics:
  orders: { partitions: %d, replication.factor: 1 }
workload:
  producers: [{ name: p, count: 3, topic: orders, executor: constant-arrival-rate, rate: %d/s, message_size: 32B, batch_records: %d }]
`
	for _, c := range []struct {
		flush                          string
		partitions, rate, batchRecords int
		isInDoubt                      bool
	}{
		{"before_ack", 1, 96, 1, true},
		{"before_ack", 1, 48, 1, false},
		{"before_ack", 2, 96, 1, false},
		{"before_ack", 1, 96, 0, false},
		{"os", 1, 96, 1, false},
	} {
		s := scenariotest.Parse(t, fmt.Sprintf(text, c.flush, c.partitions, c.rate, c.batchRecords))
		doubts := Doubts(plan.Compile(s).Only(), &reports.Result{})
		if isInDoubt := len(doubts) == 1 && strings.Contains(doubts[0].Text, "index-syncs"); isInDoubt != c.isInDoubt {
			t.Errorf("%+v: got %v", c, doubts)
		}
	}
}

// Goal: a throughput is in doubt just above its lower limit, and a stall just below its upper limit.
func TestNarrowPasses(t *testing.T) {
	for value, isNarrow := range map[float64]bool{113: true, 115: false} {
		if risk := narrowThroughput.risk(nil, held("produce_throughput", reports.AtLeast, 100, value)); (risk != "") != isNarrow {
			t.Errorf("a throughput of %v: %q", value, risk)
		}
	}
	for value, isNarrow := range map[float64]bool{81: true, 79: false} {
		if risk := narrowStalls.risk(nil, held("produce_unavailability", reports.Below, 100, value)); (risk != "") != isNarrow {
			t.Errorf("a stall of %v: %q", value, risk)
		}
	}
}

// Goal: a scenario that meets something which the simulator lacks gets that thing named.
func TestEverySurroundingIsNamed(t *testing.T) {
	const slowDisk = "timeline: [{ at: 1s, for: 1s, fault: disk, target: { node: broker-1 }, bandwidth: 1MB }]"
	examples := map[string]struct {
		rest   string
		change func(*scenario)
	}{
		"cold-and-shared-machines": {rest: `expect: { thresholds: { produce_latency: "p99<50ms" } }`},
		"application-threads":      {rest: `expect: { thresholds: { produce_throughput: ">=1KB" } }`},
		"other-memory":             {change: func(s *scenario) { s.Layout.Brokers.Heap = 1 << 30 }},
		"tiered-storage":           {change: func(s *scenario) { s.Layout.Tiered = true }},
		"log-directories": {rest: slowDisk, change: func(s *scenario) {
			s.Layout.Disks.Count = 2
			if err := s.Brokers.Settings.Release.Parse("3.6"); err != nil {
				t.Fatal(err)
			}
		}},
		"failed-write-backs": {rest: "timeline: [{ at: 1s, for: 1s, fault: disk, target: one, error: 1% }]"},
		"proxies":            {change: func(s *scenario) { s.Network.IdleTimeout = time.Second }},
	}
	for _, d := range ofSurroundings {
		if d.Scope == &noScenario || d.subjects != nil { // see TestLibrariesWithoutAModelAreNamed
			continue
		}
		s := planOf(t, plainConsumer, examples[d.ID].rest)
		if change := examples[d.ID].change; change != nil {
			change(s)
		}
		if !d.Scope.contains(s) {
			t.Errorf("%s is not named", d.ID)
		}
	}
}

// Goal: the words in a scenario's names and description find no omission.
func TestWordsFindNoOmission(t *testing.T) {
	const words = "description: OOMKilled, Kafka Connect, tiered storage, JBOD, NLB, Schema Registry, KEDA, KAFKA-13141, an exception."
	if got := Unmodelled(planOf(t, "{ name: alpakka-reader, group: flink, topic: orders }", words)); len(got) > 0 {
		t.Errorf("got %v", got)
	}
}

// Goal: every gap has a title for the first screen, and a misspelt name is reported.
func TestEveryGapHasATitle(t *testing.T) {
	if i := slices.IndexFunc(gaps(), func(d Difference) bool { return d.Title == "" }); i >= 0 {
		t.Errorf("%s has no title", gaps()[i].ID)
	}
	if got := UnknownGaps(planOf(t, plainConsumer, "expect: { accept_gaps: [proxies, quorum] }")); len(got) != 1 {
		t.Errorf("got %q", got)
	}
}

// Goal: a scenario about the delay of a new broker's first deletion does not pass without a restart, if that delay can fill a disk.
func TestFirstStartOfTheBrokers(t *testing.T) {
	const delay = "log.initial.task.delay.ms: 30000"
	for _, c := range []struct {
		config, rest string
		bytes        int64
		doubts       int
	}{
		{delay, "", 2_100_000_000, 1},
		{delay, "", 2_000_000_000, 0},
		{"log.initial.task.delay.ms: 600000", "", 900_000_000, 0},
		{delay, "timeline: [{ at: 1s, operator: restart, target: brokers }]", 2_100_000_000, 0},
		{"log.initial.task.delay.ms: 1000", "", 90_000_000_000, 0},
		{"num.io.threads: 8", "", 2_100_000_000, 0},
	} {
		s := plan.Compile(scenariotest.Parse(t, `
name: first
duration: 1m
cluster:
  zones: 1
  controllers: 1
  disks: { capacity: 500MB, count: 2 }
  brokers: { count: 1, config: { log.retention.check.interval.ms: 1000, `+c.config+` } }
topics: { t: { partitions: 1, replication.factor: 1 } }
workload: { producers: [{ name: p, topic: t, rate: 1/s }] }
`+c.rest)).Only()
		r := &reports.Result{Clients: []reports.Client{{Name: "p", Bytes: c.bytes}, {Name: "reader", Bytes: c.bytes}}}
		if got := Doubts(s, r); len(got) != c.doubts {
			t.Errorf("%+v: %v", c, got)
		}
		for i, node := range s.Nodes { // a controller's disk holds no records, and a disk without a capacity never fills
			machine := &s.Nodes[i].Machine
			machine.Disks.Count, machine.Disks.Capacity = 1, 0
			if node.Controller {
				machine.Disks.Capacity = 1
			}
		}
		if fillsBeforeRetention(s, r) {
			t.Errorf("%+v: a disk without a limit fills", c)
		}
	}
}

// Goal: a run is in doubt where Kafka 4.4 has deleted synced records after a power loss, and not without a roll or without retention.
func TestUnsyncedTimeIndex(t *testing.T) {
	const text = `
name: sealed
duration: 20s
cluster: { zones: [a], controllers: 1, brokers: { count: 3, config: { remote.log.storage.system.enable: true } }, disks: { flush: %s } }
topics:
  t: { partitions: 1, replication.factor: 1, config: { %s } }
workload:
  producers: [{ name: p, topic: t, rate: 2/s, message_size: 100KB }]
timeline: [{ at: 8s, for: 1s, fault: %s, target: { node: broker-1 } }]
`
	for _, c := range []struct {
		flush, config, fault string
		isInDoubt            bool
	}{
		{"before_ack", "segment.ms: 2000", "power_loss", true},
		{"before_ack", "segment.bytes: 1048576", "power_loss", true},
		{"before_ack", "segment.ms: 9000", "power_loss", false},
		{"before_ack", "segment.ms: 2000, retention.ms: -1", "power_loss", false},
		{"before_ack", "segment.ms: 2000, retention.ms: -1, remote.storage.enable: true", "power_loss", true},
		{"before_ack", "segment.ms: 2000", "kill", false},
		{"os", "segment.ms: 2000", "power_loss", false},
	} {
		doubts := Doubts(plan.Compile(scenariotest.Parse(t, fmt.Sprintf(text, c.flush, c.config, c.fault))).Only(), &reports.Result{})
		if isInDoubt := len(doubts) == 1 && strings.Contains(doubts[0].Text, "unsynced-time-index"); isInDoubt != c.isInDoubt {
			t.Errorf("%+v: got %v", c, doubts)
		}
	}
}
