package config

import (
	"cmp"
	"fmt"
	"strconv"
)

// RemoteStorageProperty is the topic property that switches tiered storage on.
const RemoteStorageProperty = "remote.storage.enable"

// TieringFeature is among the features that a broker registers with if it has tiered storage. It never has a level in the cluster.
const TieringFeature = "windtunnel.tiered.storage"

// MarkerRenewalLevel is the highest level of TieringFeature of a broker that renews its marker in the store after each registration.
const MarkerRenewalLevel = 2

// TopicTiering holds a topic's settings for tiered storage (KIP-405), as they were written. Topic.LocalRetention and Topic.CopyLag
// resolve the values that stand for other properties.
type TopicTiering struct {
	Enabled, CopyDisabled, DeleteOnDisable    bool
	LocalRetentionMillis, LocalRetentionBytes int64
	CopyLagMillis, CopyLagBytes               int64
}

// BrokerTiering holds a node's settings for tiered storage.
type BrokerTiering struct {
	Enabled               bool
	FollowerSkipsUploaded bool

	TaskIntervalMillis, FetchWaitMillis, ListOffsetsTimeoutMillis int64

	// Copiers and Deleters may be -1, which Kafka 3.9 has for their default.
	Copiers, Deleters        int64
	Readers, PendingReadsMax int64
	CopyQuota, FetchQuota    TieringQuota

	// SharedPool is the pool of the releases before Kafka 4.0. Its default and its reach depend on which pools the user has stated.
	SharedPool                                      int64
	StatesSharedPool, StatesCopiers, StatesDeleters bool

	// Of __remote_log_metadata.
	TopicPartitions, TopicReplicationFactor, TopicMinISR int64
}

// TieringQuota limits a broker's uploads or remote reads.
type TieringQuota struct{ BytesPerSecond, Windows, WindowSeconds int64 }

// AgeAndSize is two limits on a log, of which either one is enough. A negative value is no limit.
type AgeAndSize struct{ Millis, Bytes int64 }

// Uploads reports whether the topic's leaders upload segments.
func (t *Topic) Uploads() bool { return t.Tiering.Enabled && !t.Tiering.CopyDisabled }

// LocalRetention returns what the brokers keep of a partition on their disks.
func (t *Topic) LocalRetention() AgeAndSize {
	const asTotal = -2
	kept := AgeAndSize{t.RetentionMillis, t.RetentionBytes}
	if t.Tiering.Enabled && t.Tiering.LocalRetentionMillis != asTotal {
		kept.Millis = t.Tiering.LocalRetentionMillis
	}
	if t.Tiering.Enabled && t.Tiering.LocalRetentionBytes != asTotal {
		kept.Bytes = t.Tiering.LocalRetentionBytes
	}
	return kept
}

// CopyLag returns how long a closed segment waits for its upload (KIP-1241).
func (t *Topic) CopyLag() AgeAndSize {
	lag := t.LocalRetention()
	if t.Tiering.CopyLagMillis >= 0 {
		lag.Millis = t.Tiering.CopyLagMillis
	}
	if t.Tiering.CopyLagBytes >= 0 {
		lag.Bytes = t.Tiering.CopyLagBytes
	}
	return lag
}

// CheckTiering applies Kafka's rules between the properties of a topic that is tiered, or was tiered until now. The error is an *Error.
func (t *Topic) CheckTiering(wasTiered bool) error {
	refuse := func(problem string) error {
		return &Error{What: "topic property", Name: RemoteStorageProperty, Value: strconv.FormatBool(t.Tiering.Enabled), Problem: problem}
	}
	switch {
	case wasTiered && !t.Tiering.Enabled && !t.Tiering.DeleteOnDisable:
		return refuse("would delete the uploaded segments: confirm that with remote.log.delete.on.disable=true, " +
			"or only stop the uploads with remote.log.copy.disable=true")
	case !t.Tiering.Enabled:
		return nil
	case t.CleanupPolicy.Has(CleanupCompact):
		return refuse("does not work with compaction: set cleanup.policy=delete")
	}
	local, lag := t.LocalRetention(), t.CopyLag()
	return cmp.Or(
		tieredLimits{unit: "bytes", total: t.RetentionBytes, local: local.Bytes, lag: lag.Bytes}.check(t.Uploads()),
		tieredLimits{unit: "ms", total: t.RetentionMillis, local: local.Millis, lag: lag.Millis}.check(t.Uploads()),
	)
}

// tieredLimits is the three limits of a tiered topic in one unit.
type tieredLimits struct {
	unit              string
	total, local, lag int64
}

func (l tieredLimits) check(uploads bool) error {
	exceeds := func(value, limit int64) bool { return limit >= 0 && (value < 0 || value > limit) }
	e := &Error{What: "topic property", Name: "local.retention." + l.unit, Value: strconv.FormatInt(l.local, 10)}
	switch {
	case exceeds(l.local, l.total):
		e.Problem = fmt.Sprintf("must not keep more than retention.%s (%d)", l.unit, l.total)
	case !uploads && l.local != l.total:
		e.Problem = fmt.Sprintf("must be -2 or equal retention.%s (%d) while remote.log.copy.disable is true", l.unit, l.total)
	case exceeds(l.lag, l.local):
		e.Problem = fmt.Sprintf("must not exceed %s (%d)", e.Name, l.local)
		e.Name, e.Value = "remote.copy.lag."+l.unit, strconv.FormatInt(l.lag, 10)
	default:
		return nil
	}
	return e
}
