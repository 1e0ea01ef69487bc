package config

import (
	"slices"
)

func tieringTopicRows() []Row[Topic] {
	return []Row[Topic]{
		topicBool(RemoteStorageProperty, "false", func(t *Topic) any { return &t.Tiering.Enabled },
			"Whether leaders upload the topic's closed segments to the object store (KIP-405)."),
		topicBool("remote.log.copy.disable", "false", func(t *Topic) any { return &t.Tiering.CopyDisabled },
			"Stops the uploads of a tiered topic. The uploaded segments stay readable until they expire (KIP-950)."),
		topicBool("remote.log.delete.on.disable", "false", func(t *Topic) any { return &t.Tiering.DeleteOnDisable },
			"Confirms that remote.storage.enable=false deletes the topic's uploaded segments (KIP-950)."),
		under(topicLong("local.retention.bytes", "-2", -2, func(t *Topic) any { return &t.Tiering.LocalRetentionBytes },
			"How much of a tiered partition a broker keeps once it is uploaded; -2 is retention.bytes."),
			Synonym{"log.local.retention.bytes", 1}),
		under(topicLong("local.retention.ms", "-2", -2, func(t *Topic) any { return &t.Tiering.LocalRetentionMillis },
			"How old a segment's newest record may become before a broker removes its copy of the uploaded segment; -2 is retention.ms."),
			Synonym{"log.local.retention.ms", 1}),
		under(topicLong("remote.copy.lag.bytes", "-1", -1, func(t *Topic) any { return &t.Tiering.CopyLagBytes },
			"A closed segment is uploaded when so many newer bytes follow it, or after remote.copy.lag.ms; -1 is the local retention."),
			Synonym{"log.remote.copy.lag.bytes", 1}),
		under(topicLong("remote.copy.lag.ms", "0", -1, func(t *Topic) any { return &t.Tiering.CopyLagMillis },
			"A closed segment is uploaded when its newest record is this old, or after remote.copy.lag.bytes; -1 is the local retention."),
			Synonym{"log.remote.copy.lag.ms", 1}),
	}
}

func tieringBrokerRows() []Row[Broker] {
	rows := []Row[Broker]{
		{Property{Name: "follower.fetch.last.tiered.offset.enable", Type: TypeBoolean, Default: "false",
			Doc: "Whether an empty follower copies only what is not uploaded yet, instead of all local segments of the leader (KIP-1023)."},
			func(b *Broker) any { return &b.Tiering.FollowerSkipsUploaded }},
		{Property{Name: "remote.fetch.max.wait.ms", Type: TypeInt, Default: "500", Min: 1,
			Doc: "How long a fetch waits for the object store. Under the apache-kafka behavior, a read that takes longer is discarded."},
			func(b *Broker) any { return &b.Tiering.FetchWaitMillis }},
		{Property{Name: "remote.list.offsets.request.timeout.ms", Type: TypeLong, Default: "30000", Min: 1,
			Doc: "How long the lookup of a timestamp waits for the object store, unless the request has its own timeout."},
			func(b *Broker) any { return &b.Tiering.ListOffsetsTimeoutMillis }},
		{Property{Name: "remote.log.manager.copier.thread.pool.size", Type: TypeInt, Default: "10", Min: -1,
			Doc: "How many segments a broker uploads at a time. Each partition uploads one segment at a time."},
			func(b *Broker) any { return &b.Tiering.Copiers }},
		{Property{Name: "remote.log.manager.copy.max.bytes.per.second", Type: TypeLong, Default: longMax, Min: 1,
			Doc: "The bytes per second that a broker may upload. The broker checks the quota before each segment (KIP-956)."},
			func(b *Broker) any { return &b.Tiering.CopyQuota.BytesPerSecond }},
		{Property{Name: "remote.log.manager.copy.quota.window.num", Type: TypeInt, Default: "11", Min: 1, Max: quotaWindowsMax,
			Doc: "Over how many windows the rate of uploads is measured."},
			func(b *Broker) any { return &b.Tiering.CopyQuota.Windows }},
		{Property{Name: "remote.log.manager.copy.quota.window.size.seconds", Type: TypeInt, Default: "1", Min: 1, Max: quotaWindowsMax,
			Doc: "The length of each window for uploads."},
			func(b *Broker) any { return &b.Tiering.CopyQuota.WindowSeconds }},
		{Property{Name: "remote.log.manager.expiration.thread.pool.size", Type: TypeInt, Default: "10", Min: -1,
			Doc: "How many objects a broker deletes at a time."},
			func(b *Broker) any { return &b.Tiering.Deleters }},
		{Property{Name: "remote.log.manager.fetch.max.bytes.per.second", Type: TypeLong, Default: longMax, Min: 1,
			Doc: "The bytes per second that a broker may read from the object store for consumers (KIP-956)."},
			func(b *Broker) any { return &b.Tiering.FetchQuota.BytesPerSecond }},
		{Property{Name: "remote.log.manager.fetch.quota.window.num", Type: TypeInt, Default: "11", Min: 1, Max: quotaWindowsMax,
			Doc: "Over how many windows the rate of remote reads is measured."},
			func(b *Broker) any { return &b.Tiering.FetchQuota.Windows }},
		{Property{Name: "remote.log.manager.fetch.quota.window.size.seconds", Type: TypeInt, Default: "1", Min: 1, Max: quotaWindowsMax,
			Doc: "The length of each window for remote reads."},
			func(b *Broker) any { return &b.Tiering.FetchQuota.WindowSeconds }},
		{Property{Name: "remote.log.manager.task.interval.ms", Type: TypeLong, Default: "30000", Min: 1,
			Doc: "How often a leader looks for segments to upload or to expire, and a follower learns which segments are uploaded."},
			func(b *Broker) any { return &b.Tiering.TaskIntervalMillis }},
		{Property{Name: sharedPoolProperty, Type: TypeInt, Default: "2", Min: 1,
			Doc: "Under a release before Kafka 4.0, where the default is 10: how many uploads, and how many deletions, run at a time."},
			func(b *Broker) any { return &b.Tiering.SharedPool }},
		{Property{Name: "remote.log.reader.max.pending.tasks", Type: TypeInt, Default: "100", Min: 1,
			Doc: "How many remote reads may wait for a reader. Further reads fail."},
			func(b *Broker) any { return &b.Tiering.PendingReadsMax }},
		{Property{Name: "remote.log.reader.threads", Type: TypeInt, Default: "10", Min: 1,
			Doc: "How many remote reads a broker runs at a time."},
			func(b *Broker) any { return &b.Tiering.Readers }},
		{Property{Name: "remote.log.storage.system.enable", Type: TypeBoolean, Default: "false",
			Doc: "Whether topics may use tiered storage. Every broker and every controller needs it."},
			func(b *Broker) any { return &b.Tiering.Enabled }},
		{Property{Name: "rlmm.config.remote.log.metadata.topic.min.isr", Type: TypeShort, Default: "2", Min: 1,
			Doc: "min.insync.replicas of __remote_log_metadata."},
			func(b *Broker) any { return &b.Tiering.TopicMinISR }},
		{Property{Name: "rlmm.config.remote.log.metadata.topic.num.partitions", Type: TypeInt, Default: "50",
			Min: 1, Max: PartitionsPerRequestMax,
			Doc: "Partitions of __remote_log_metadata."},
			func(b *Broker) any { return &b.Tiering.TopicPartitions }},
		{Property{Name: "rlmm.config.remote.log.metadata.topic.replication.factor", Type: TypeShort, Default: "3", Min: 1,
			Doc: "Replicas of __remote_log_metadata."},
			func(b *Broker) any { return &b.Tiering.TopicReplicationFactor }},
	}
	for _, row := range tieringTopicRows() {
		for _, synonym := range row.Synonyms {
			p := row.Property
			p.Name, p.Doc, p.Synonyms = synonym.Name, "Default of the topic property "+row.Name+".", nil
			rows = append(rows, Row[Broker]{Property: p})
		}
	}
	return rows
}

var dynamicTieringNames = []string{
	"follower.fetch.last.tiered.offset.enable", "remote.fetch.max.wait.ms", "remote.list.offsets.request.timeout.ms",
	"remote.log.manager.copier.thread.pool.size", "remote.log.manager.copy.max.bytes.per.second",
	"remote.log.manager.expiration.thread.pool.size", "remote.log.manager.fetch.max.bytes.per.second", "remote.log.reader.threads",
}

var tieringNames = slices.Concat(NewTable("", tieringTopicRows()).names, NewTable("", tieringBrokerRows()).names)

// IsTieringProperty reports whether a property of a topic or a broker has an effect only with tiered storage.
func IsTieringProperty(name string) bool { return slices.Contains(tieringNames, name) }
