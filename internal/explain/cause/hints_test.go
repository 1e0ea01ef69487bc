package cause_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// oneBroker makes the base as cheap as it can be.
var oneBroker = []string{"duration=2s", single, "cluster.brokers.count=1", brokers + "offsets.topic.replication.factor=1"}

// expectHint checks that some cause of a run hints at a change, which is written as NAME=VALUE.
func expectHint(t *testing.T, want string, shared []string, changes ...string) *reports.Cause {
	t.Helper()
	r := simulate(t, scenariotest.Parse(t, apply(t, base, slices.Concat(shared, changes)...)))
	var hints []string
	for i, c := range r.Causes {
		if c.Setting != nil && len(c.Setting.Try) > 0 {
			if hints = append(hints, c.Setting.Name+"="+c.Setting.Try[0]); slices.Contains(hints, want) {
				return &r.Causes[i]
			}
		}
	}
	t.Errorf("the hints are %q, want %s:\n%s", hints, want, reports.Brief(r, false))
	return new(reports.Cause)
}

// Goal: where a broker fills up over time, the hint ends that growth.
func TestHintsAgainstGrowth(t *testing.T) {
	const files = "cluster.brokers.open_files=1000"
	leak := expectHint(t, "new_clients=null", oneBroker, producer+"new_clients={ rate: 5/s, leak: true }")
	ids := expectHint(t, "new_clients=null", oneBroker, producer+"new_clients={ per: record }", "cluster.brokers.heap=256MB", "scale=1/2")
	if !strings.Contains(leak.Text, "never closes") || !strings.Contains(ids.Text, "36,000 clients an hour, and each gets a producer id") {
		t.Errorf("%s\n%s", leak.Text, ids.Text)
	}
	expectHint(t, "segment.ms=604800000", oneBroker, files, topic+"config.segment.ms=60000")
	expectHint(t, "segment.bytes=1073741824", oneBroker, files, topic+"config.segment.bytes=1048576", producer+"message_size=1kB")
}

// Goal: where nothing grows, the hint raises the limit that was reached.
func TestHintsAtALimit(t *testing.T) {
	expectHint(t, "max.connections=4", oneBroker, brokers+"max.connections=1", producer+"count=2")
	expectHint(t, "max.connections.per.ip=4", oneBroker, brokers+"max.connections.per.ip=1", reader)
	expectHint(t, "open_files=1048576", oneBroker, "cluster.brokers.open_files=256", topic+"partitions=140")
}

// Goal: a broker without room to start gets more memory if its heap follows the memory.
func TestHintForATinyHeap(t *testing.T) {
	expectHint(t, "memory=1024MB", oneBroker, "cluster.brokers.memory=256MB")
}

// Goal: the hint for unfinished records delays the commit, in the way that the application has for that.
func TestHintsForUnfinishedRecords(t *testing.T) {
	killed := append(slices.Clip(oneBroker), "duration=6s", reader, consumer+"config.session.timeout.ms=6000",
		consumer+"config.auto.commit.interval.ms=100", always+`skipped_records="==0"`,
		"timeline=[{ at: 3500ms, fault: kill, target: { clients: [reader] }, restart_after: 1s }]")
	expectHint(t, "commit=after_flush", killed, consumer+"sink={ flush_every: 1m, commit: before_flush }")
	expectHint(t, "enable.auto.offset.store=false", killed, consumer+"client=librdkafka", consumer+"processing_time=1s", producer+"rate=1/s")
}

// Goal: a flush that outlasts the poll interval needs a longer interval, and any other slow flush must become faster.
func TestHintsForASlowFlush(t *testing.T) {
	sink := append(slices.Clip(oneBroker), "duration=8s", reader, consumer+"sink={ flush_every: 1s, flush_time: 3s }",
		always+"e2e_latency=max<1s")
	expectHint(t, "flush_time=300ms", sink)
	expectHint(t, "max.poll.interval.ms=6000", sink, consumer+"config.max.poll.interval.ms=2000")
}

// smallMirror copies between two clusters of one broker.
var smallMirror = []string{
	"duration=3s", "cluster=null", "topics.orders={ cluster: main, partitions: 1, replication.factor: 1 }", producer + "rate=2/s",
	"clusters={ main: { zones: 1, controllers: 1, brokers: { count: 1 } }, standby: { zones: 1, controllers: 1, brokers: { count: 1 } } }",
	"mirrors=[{ name: mm2, from: main, to: standby, start_at: 0s, config: { replication.factor: 1 } }]",
}

const standbyConfig = "clusters.standby.brokers.config."

// Goal: the hint for a copy that is too large names the limit that refuses it.
func TestHintsForLargeCopies(t *testing.T) {
	expectHint(t, "message.max.bytes=1048588", smallMirror, heavy, standbyConfig+"message.max.bytes=40000")
	expectHint(t, "producer.max.request.size=1048588", smallMirror, heavy, "mirrors.mm2.config.producer.max.request.size=40000")
}

// Goal: a target that refuses old timestamps loses that limit, and one that inflated copies fill gets compressed copies.
func TestHintsForATarget(t *testing.T) {
	expectHint(t, "log.message.timestamp.before.max.ms=null", smallMirror, topic+"history={ size: 10kB, age: 72h }",
		standbyConfig+"log.message.timestamp.before.max.ms=1h", standbyConfig+"num.io.threads=4")
	expectHint(t, "producer.compression.type=lz4", smallMirror, producer+"message_size=500kB", "clusters.standby.disks.capacity=2MB",
		producer+"compressibility=85%", producer+"config.compression.type=lz4")
}

// Goal: the hint for a topic that a mirror leaves out changes the filter that leaves it out, and keeps its other patterns.
func TestHintsForAMirrorsFilter(t *testing.T) {
	moved := append(slices.Clip(smallMirror), "topics.other={ cluster: main, partitions: 1, replication.factor: 1 }",
		"timeline=[{ at: 2s, operator: fail_over, to: standby }]", always+"recovery_point=max<1s")
	expectHint(t, `topics="other,orders"`, moved, "mirrors.mm2.config.topics=other")
	expectHint(t, "topics=[other, orders]", moved, "mirrors.mm2.topics=[other]")
	expectHint(t, "topics.exclude=null", moved, "mirrors.mm2.config.topics.exclude=orders")
	expectHint(t, `topics.exclude="audit"`, moved, `mirrors.mm2.config.topics.exclude="ord.*,audit"`)
}

// Goal: of two applications that make clients, the hint is for the one that fills the broker.
func TestHintForTheLargerLeak(t *testing.T) {
	c := expectHint(t, "new_clients=null", oneBroker, producer+"new_clients={ rate: 1/s }", reader,
		consumer+"new_clients={ rate: 9/s, leak: true }")
	if c.Setting == nil || c.Setting.Path != consumer+"new_clients" {
		t.Errorf("%+v", c.Setting)
	}
}

// Goal: a sink whose work on a poll takes longer than its flush is not told to flush faster.
func TestHintForASlowSink(t *testing.T) {
	r := simulate(t, scenariotest.Parse(t, apply(t, base, append(slices.Clip(oneBroker), "duration=8s", reader,
		consumer+"sink={ flush_every: 1s, flush_time: 400ms }", consumer+"processing_time=200ms", always+"e2e_latency=max<1s")...)))
	if text := record(&r.Causes[0]); strings.Contains(text, "flush_time") {
		t.Error(text)
	}
}

// Goal: compression is no hint for a full target if the producers do not compress either.
func TestHintForCopiesThatAreNotInflated(t *testing.T) {
	r := simulate(t, scenariotest.Parse(t, apply(t, base, append(slices.Clip(smallMirror), producer+"message_size=500kB",
		"clusters.standby.disks.capacity=2MB")...)))
	blamesMirror := func(c reports.Cause) bool { return strings.Contains(record(&c), "compress") }
	if len(r.Causes) == 0 || slices.ContainsFunc(r.Causes, blamesMirror) {
		t.Error(reports.Brief(r, false))
	}
}

// Goal: after an exit of Kafka Streams, the advice fits the change of its topics.
func TestHintsForChangedSources(t *testing.T) {
	for want, event := range map[string]string{
		"application-reset": "operator: add_partitions, topic: orders, partitions: 2",
		"delete_records":    "operator: recreate_topic, topic: orders, gap: 4s",
	} {
		r := simulate(t, scenariotest.Parse(t, apply(t, base, append(slices.Clip(oneBroker), "duration=10s", reader,
			consumer+"client=kafka-streams", consumer+"state=1kB", consumer+"config.metadata.max.age.ms=1000",
			"timeline=[{ at: 4s, "+event+" }]")...)))
		if !slices.ContainsFunc(r.Causes, func(c reports.Cause) bool { return strings.Contains(c.Text, want) }) {
			t.Errorf("no %q in:\n%s", want, reports.Brief(r, false))
		}
	}
}
