package cause_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

const tiering = brokers + "remote.log."

// tiered writes a segment in each second, and keeps two of them.
func tiered(changes ...string) []string {
	return append([]string{
		tiering + "storage.system.enable=true", tiering + "manager.task.interval.ms=1s", brokers + catalogTopic + "num.partitions=1",
		brokers + "log.retention.check.interval.ms=1s", brokers + "log.initial.task.delay.ms=0", heavy, "settle=5s",
		topic + "config={ min.insync.replicas: 2, remote.storage.enable: true, segment.bytes: 1100kB, local.retention.bytes: 1MB, " +
			"file.delete.delay.ms: 0 }",
	}, changes...)
}

// backfill reads a history from the store.
func backfill(changes ...string) []string {
	return tiered(append([]string{producer + "message_size=100", topic + "history=12MB", reader, consumer + "start_at=2s"}, changes...)...)
}

func storeFault(keys string) string {
	return "timeline=[{ at: 1s, for: 18s, fault: object_store, " + keys + " }]"
}

const (
	catalogTopic = "rlmm.config.remote.log.metadata.topic."
	smallDisks   = "cluster.disks.capacity=12MB"
	noReadStall  = during + "fetch_unavailability=max<=9s"
	smallLag     = always + "upload_lag=max<5MB"
	// emptied lets broker-3 return without its logs while its requests to the store hang.
	emptied = "timeline=[{ at: 1s, for: 48s, fault: object_store, effect: outage, hang: true }, " +
		"{ at: 2s, for: 10s, fault: kill, target: { node: broker-3 } }, { at: 3s, fault: disk, lose: true, target: { node: broker-3 } }]"
)

var storeExperiments = []experiment{
	{"store outage fills the disks", reports.CauseDiskFull, "disks.capacity",
		[]string{"deletes only uploaded segments", "was down from 1 s to 19 s"}, tiered(smallDisks, storeFault("effect: outage"))},
	{"store request hangs", reports.CauseDiskFull, "object_store.timeout", []string{"hung beyond the fault"},
		tiered("duration=70s", "cluster.disks.capacity=55MB", "cluster.object_store.timeout=1h",
			"timeline=[{ at: 1s, for: 5s, fault: object_store, effect: outage, hang: true }]")},
	{"store quota fills the disks", reports.CauseDiskFull, "remote.log.manager.copy.max.bytes.per.second",
		[]string{"quota for uploads of 150 kB"}, tiered(smallDisks, tiering+"manager.copy.max.bytes.per.second=150kB")},
	{"store metadata fills the disks", reports.CauseDiskFull, catalogTopic + "min.isr", []string{"waited for __remote_log_metadata"},
		tiered(smallDisks, brokers+catalogTopic+"min.isr=3",
			"timeline=[{ at: 1s, operator: restart, target: { node: broker-3 }, down_for: 16s }]")},
	{"store keeps too much locally", reports.CauseDiskFull, "local.retention.bytes", []string{"The topic orders took"},
		tiered(smallDisks, topic+"config.local.retention.bytes=1GB")},
	{"store task is rare", reports.CauseObjectStore, "remote.log.manager.task.interval.ms", []string{"only every 12 s"},
		tiered(smallLag, tiering+"manager.task.interval.ms=12s")},
	{"store is narrow", reports.CauseObjectStore, "object_store.bandwidth", []string{"no more than 400 kB a second"},
		tiered(smallLag, "cluster.object_store.bandwidth=400kB")},
	{"store has one copier", reports.CauseObjectStore, "remote.log.manager.copier.thread.pool.size", []string{"upload segments were busy"},
		tiered(always+"upload_lag=max<7MB", "cluster.object_store.bandwidth=400kB", tiering+"manager.copier.thread.pool.size=1",
			topic+"partitions=4", topic+"replicas=[[1, 2, 3], [1, 2, 3], [1, 2, 3], [1, 2, 3]]", producer+"keys=sequential")},
	{"store copy lag", reports.CauseObjectStore, topic + "config.remote.copy.lag.ms=0", []string{"copy lag"},
		tiered(smallLag, topic+"config.local.retention.bytes=1GB", topic+"config.remote.copy.lag.ms=10s")},
	{"store outage stalls a group", reports.CauseObjectStore, "timeline.0.for=6s", []string{"was down", "reader-1 were only in that store"},
		backfill(storeFault("effect: outage"), noReadStall)},
	{"store outage between other faults", reports.CauseObjectStore, "timeline.0.for=6s", []string{"was down from 1 s to 14 s"},
		backfill("timeline=[{ at: 1s, for: 13s, fault: object_store, effect: outage }, "+
			"{ at: 19s, for: 1s, fault: object_store, effect: slow, latency: 1ms }]", noReadStall)},
	{"store slows a group", reports.CauseObjectStore, "remote.fetch.max.wait.ms", []string{"was slow", "discards a read after 500 ms"},
		backfill(storeFault("effect: slow, latency: 600ms"), noReadStall)},
	{"store narrows for a group", reports.CauseObjectStore, "remote.fetch.max.wait.ms", []string{"A read took about 1.1 s"},
		backfill(storeFault("effect: slow, bandwidth: 1MB/s"), noReadStall)},
	{"store is always too slow", reports.CauseObjectStore, "remote.fetch.max.wait.ms", []string{"had to read from the object store"},
		backfill("cluster.object_store.latency=1s")},
	{"store quota stalls a group", reports.CauseObjectStore, "remote.log.manager.fetch.max.bytes.per.second",
		[]string{"quota for remote reads"},
		backfill(tiering+"manager.fetch.max.bytes.per.second=200kB", always+"fetch_unavailability=max<=6s")},
	{"store stops kafkajs", reports.CauseObjectStore, "on_error", []string{"kafkajs does not restart"},
		backfill(storeFault("effect: outage"), consumer+"client=kafkajs")},
	{"store keeps a follower out", reports.CauseObjectStore, "timeline.0.for=5s", []string{"must read its producer state"},
		tiered("duration=50s", emptied, during+"under_replicated_time=max<30s", topic+"history=12MB", producer+"message_size=100")},
}

// Goal: a follower that waits for the store stalls the writes to another topic, which shares its fetcher, and the cause says so.
func TestRestoreBlocksOtherPartitions(t *testing.T) {
	text := apply(t, base, tiered("duration=40s", topic+"history=12MB", topic+"replication.factor=2", topic+"replicas=[[1, 2]]",
		"topics.plain={ partitions: 1, replication.factor: 3, replicas: [[1, 2, 3]] }", producer+"topic=plain", producer+"message_size=100",
		"timeline=[{ at: 1s, for: 20s, fault: object_store, effect: outage, hang: true }, "+
			"{ at: 2s, operator: reassign, partition: orders/0, to: { nodes: [broker-1, broker-3] } }]", noStall)...)
	r := simulate(t, scenariotest.Parse(t, text))
	if r.Verdict != reports.Fail || r.Causes[0].Kind != reports.CauseObjectStore || !strings.Contains(r.Causes[0].Text, "other partitions") {
		t.Error(reports.Text(r, false))
	}
	if r := simulate(t, scenariotest.Parse(t, apply(t, text, "cluster.behavior=windtunnel"))); r.Verdict != reports.Pass {
		t.Error(reports.Text(r, false))
	}
}

// Goal: no candidate cures a slow store by pretending that the uploaded records are on the brokers' disks.
func TestNoCandidateUndoesTiering(t *testing.T) {
	t.Parallel()
	var names []string
	outage := storeFault("effect: outage")
	for _, c := range candidatesOf(t, apply(t, base, backfill("cluster.object_store={ latency: 1s, timeout: 1m }", outage)...)) {
		names = append(names, c.Name)
	}
	for name, want := range map[string]bool{
		"remote.fetch.max.wait.ms": true, "file.delete.delay.ms": true, "object_store.timeout": true,
		"remote.storage.enable": false, "remote.log.storage.system.enable": false, "local.retention.bytes": false, "segment.bytes": false,
	} {
		if slices.Contains(names, name) != want {
			t.Errorf("%s is wrong among the candidates %v", name, names)
		}
	}
}
