package model

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
)

// Goal: tiered storage that the files describe reaches the scenario as Kafka's properties. Anything less is reported as cluster.tiered.
func TestTieredStorage(t *testing.T) {
	msk := func(lines string) string {
		return "-- main.tf --\nresource \"aws_msk_cluster\" \"c\" {\nnumber_of_broker_nodes = 3\n" + lines + "\n}\n"
	}
	ofMSK := func(config string) string {
		return "resource \"kafka_topic\" \"a\" {\nname = \"a\"\npartitions = 1\nreplication_factor = 3\n" +
			"config = { \"remote.storage.enable\" = true, " + config + " }\n}\n"
	}
	topic := func(config string) string {
		return "-- t.yaml --\n{ kind: KafkaTopic, metadata: { name: a }, spec: { config: { " + config + " } } }\n"
	}
	const strimzi = "-- k.yaml --\n{ kind: Kafka, metadata: { name: k }, spec: { kafka: { replicas: 1, tieredStorage: { type: custom } } } }\n"
	pool := func(role, storage string) string {
		return "---\n{ kind: KafkaNodePool, metadata: { name: " + role + ", labels: { strimzi.io/cluster: k } }, " +
			"spec: { replicas: 1, roles: [" + role + "]" + storage + " } }\n"
	}
	jbod := func(release string) string {
		const volumes = ", storage: { type: jbod, volumes: [{ id: 0, size: 1Gi }, { id: 1, size: 1Gi }] }, "
		return strings.Replace(strimzi, "replicas: 1", "version: "+release+volumes+"replicas: 1", 1)
	}
	jbodOfControllers := strings.Replace(strimzi, "replicas: 1", "version: 3.7.0", 1) + pool("broker", "") +
		pool("controller", ", storage: { type: jbod, volumes: [{ id: 0, size: 1Gi }, { id: 1, size: 1Gi }] }")
	ofRelease := func(release string) string {
		return strings.Replace(strimzi, "replicas: 1", "version: "+release+", replicas: 1", 1) + topic("remote.storage.enable: true")
	}
	compose := func(directories string) string {
		return "-- compose.yaml --\nservices: { kafka: { image: 'apache/kafka:3.7.0', environment: { KAFKA_NODE_ID: 1, " +
			"KAFKA_PROCESS_ROLES: 'broker,controller', KAFKA_REMOTE_LOG_STORAGE_SYSTEM_ENABLE: true, KAFKA_LOG_DIRS: '" + directories + "' } } }"
	}
	tiered := msk(`storage_mode = "TIERED"`)
	for _, c := range []struct{ files, want, note string }{
		{tiered, "brokers unknown", "how much of any topic"},
		{msk(`kafka_version = "2.8.2.tiered"`), "brokers unknown", ""},
		{msk("storage_mode = \"TIERED\"\nkafka_version = \"3.5.1\""), "brokers unknown", "would refuse tiered storage"},
		{msk(`storage_mode = "LOCAL"`), "", ""},
		{msk(`storage_mode = var.mode`), "unknown", "whether the brokers have"},
		{msk("") + ofMSK(""), "unknown", "Kafka refuses a tiered topic"},
		{tiered + ofMSK(`"retention.ms" = 259200000`), "brokers topic", ""},
		{tiered + ofMSK(`"retention.ms" = -1`), "brokers topic", "frees no disk space"},
		{jbod("3.7.0"), "brokers unknown", "would refuse to start"},
		{ofRelease("3.5.2"), "brokers topic unknown", "no working tiered storage"},
		{ofRelease("3.6.0"), "brokers topic", ""},
		{msk(`kafka_version = "2.8.2.tiered"`) + ofMSK(""), "brokers topic", ""},
		{jbodOfControllers, "brokers unknown", ""},
		{jbod("null"), "brokers unknown", ""},
		{tiered + ofMSK(`"retention.ms" = -1, "local.retention.ms" = -1`), "brokers topic", ""},
		{tiered + ofMSK(`"local.retention.ms" = var.ms`) + strings.ReplaceAll(ofMSK(""), `"a"`, `"b"`), "brokers topic unknown", "storage: a."},
		{strimzi + topic("local.retention.ms: perhaps"), "brokers", ""},
		{jbod("3.8.0"), "brokers unknown", ""},
		{compose("/a,/b"), "brokers unknown", "would refuse to start"},
		{compose("/a,"), "brokers unknown", ""},
		{tiered + ofMSK(`"retention.ms" = 86400000`), "brokers topic", "would refuse the tiered topic a, which needs at least retention.ms"},
		{tiered + ofMSK(`"local.retention.ms" = 604800000`), "brokers topic", "would refuse the tiered topic a, whose local"},
		{tiered + ofMSK(`"local.retention.ms" = var.ms`), "brokers topic unknown", ""},
		{tiered + ofMSK(`"local.retention.bytes" = var.bytes`), "brokers topic unknown", ""},
		{strimzi + topic("remote.storage.enable: true, retention.ms: 1000"), "brokers topic", ""},
		{strings.Replace(strimzi, "replicas: 1", "replicas: 3, config: { rlmm.config.remote.log.metadata.topic.replication.factor: 1 }", 1),
			"brokers unknown", "__remote_log_metadata has one replica"},
		{strimzi + topic("remote.storage.enable: false"), "brokers", ""},
		{strimzi + topic("remote.storage.enable: perhaps"), "brokers unknown", ""},
		{strimzi + topic("remote.storage.enable: true, cleanup.policy: compact"), "brokers unknown", "would refuse the tiering of a"},
		{topic("confluent.tier.enable: true"), "unknown", "Confluent's tiered storage"},
		{topic("confluent.tier.enable: false"), "", ""},
		{"-- server.properties --\nbroker.id=1\nremote.log.storage.system.enable=true", "brokers unknown", ""},
	} {
		s := importSample(t, c.files)
		notes := fmt.Sprint(s.ImportNotes())
		for word, got := range map[string]bool{
			"brokers": s.Cluster.Brokers.Settings.Tiering.Enabled, "topic": s.Topic("a") != nil && s.Topic("a").Settings.Uploads(),
			"unknown": s.Cluster.Tiered,
		} {
			if got != strings.Contains(c.want, word) {
				t.Errorf("%s\n%s is %t, with the notes %s", c.files, word, got, notes)
			}
		}
		if strings.Contains(notes, "do not report") || !strings.Contains(c.want, "topic") && strings.Contains(notes, "frees no disk") {
			t.Errorf("%s\nhas a note on a topic that is not measured, or not tiered: %s", c.files, notes)
		}
		if !strings.Contains(notes, c.note) || strings.Contains(notes, "would refuse") != strings.Contains(c.note, "would refuse") {
			t.Errorf("%s\nwant %q among the notes %s", c.files, c.note, notes)
		}
	}
}

// Goal: bytes that were measured on the brokers' disks are on those disks in the scenario too.
func TestMeasuredHistoryIsLocal(t *testing.T) {
	for age, want := range map[time.Duration]time.Duration{0: 594 * time.Second, time.Minute: time.Minute, time.Hour: 594 * time.Second} {
		measured := topic{historyAge: age, settings: config.Topic{Tiering: config.TopicTiering{Enabled: true, LocalRetentionMillis: 600_000}}}
		if measured.keepHistoryLocal(); measured.historyAge != want {
			t.Errorf("%s became %s", age, measured.historyAge)
		}
	}
	for _, tiering := range []config.TopicTiering{{LocalRetentionMillis: 600_000}, {Enabled: true, LocalRetentionMillis: -2}} {
		measured := topic{historyAge: time.Hour, settings: config.Topic{RetentionMillis: -1, Tiering: tiering}}
		if measured.keepHistoryLocal(); measured.historyAge != time.Hour {
			t.Errorf("%+v keeps everything on the disks, and its history became %s old", tiering, measured.historyAge)
		}
	}
}

// Goal: the metadata topic of a single broker takes writes, and a topic whose tiering is refused keeps its other properties.
func TestTieringThatDoesNotFit(t *testing.T) {
	for brokers, wantMinISR := range map[int]int64{1: 1, 3: 2} {
		s := importSample(t, fmt.Sprintf(`-- k.yaml --
{ kind: Kafka, metadata: { name: k }, spec: { kafka: { replicas: %d, tieredStorage: { type: custom } } } }
---
{ kind: KafkaTopic, metadata: { name: a }, spec: { config: { remote.storage.enable: true, cleanup.policy: compact } } }
`, brokers))
		if got := s.Cluster.Brokers.Settings.Tiering.TopicMinISR; got != wantMinISR || !s.Topic("a").Compacted() {
			t.Errorf("%d brokers: min.isr is %d, and the topic has %v", brokers, got, s.Topic("a").Config)
		}
		if notes := fmt.Sprint(s.ImportNotes()); strings.Contains(notes, "__remote_log_metadata has one replica") {
			t.Error(notes)
		}
	}
}
