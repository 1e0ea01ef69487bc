package meta

import (
	"math"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// The logs of coordinators.
const (
	OffsetsTopic      = "__consumer_offsets"  // groups and what they have committed
	TransactionsTopic = "__transaction_state" // transactions
	ShareStateTopic   = "__share_group_state" // what has become of the records of share groups
	RemoteLogTopic    = remotelog.Topic       // the segments in the object store
)

// InternalTopic is a topic that only coordinators write.
type InternalTopic struct {
	Name string
	// Contents says what is lost with the topic's records.
	Contents string
	// IsCompactable is false if an older record of a key can still be needed.
	IsCompactable bool
}

// InternalTopics lists all of them. A name that merely begins like theirs is an ordinary topic's.
var InternalTopics = [...]InternalTopic{
	{OffsetsTopic, "the committed offsets and the members of all groups", true},
	{TransactionsTopic, "the state of all transactions and the fencing of their producers", true},
	{ShareStateTopic, "the positions and acknowledgements of all share groups", false},
	{RemoteLogTopic, "the only list of the uploaded segments, and with it all records in the object store", true},
}

// FindInternalTopic returns nil for an ordinary topic.
func FindInternalTopic(name string) *InternalTopic {
	for i := range InternalTopics {
		if InternalTopics[i].Name == name {
			return &InternalTopics[i]
		}
	}
	return nil
}

// IsInternalTopic reports whether only coordinators write a topic.
func IsInternalTopic(name string) bool { return FindInternalTopic(name) != nil }

// LosesRecords reports whether retention or compaction would delete records that the topic's coordinators need.
func (t *InternalTopic) LosesRecords(settings *config.Topic) bool {
	hasLimit := settings.RetentionMillis >= 0 || settings.RetentionBytes >= 0
	expires := settings.CleanupPolicy.Has(config.CleanupDelete) && hasLimit
	return expires || settings.CleanupPolicy.Has(config.CleanupCompact) && !t.IsCompactable
}

// SafeSettings names the properties with which the topic loses no records, whatever the brokers' defaults are.
func (t *InternalTopic) SafeSettings() string {
	if t.IsCompactable {
		return "cleanup.policy=compact"
	}
	return "cleanup.policy=delete, retention.ms=-1 and retention.bytes=-1"
}

// CoordinatorPartition returns the partition of a coordinators' topic that holds the state
// of a group or of a transactional id, of n partitions: the absolute value of Java's
// String.hashCode, and 0 for the one hash that has none, as in Kafka's Utils.abs.
func CoordinatorPartition(key string, n int) int32 {
	var h int32
	for _, r := range key {
		if r > 0xffff { // two UTF-16 code units, as Java counts
			r -= 0x10000
			h = 31*h + 0xd800 + r>>10
			h = 31*h + 0xdc00 + r&0x3ff
			continue
		}
		h = 31*h + r
	}
	switch {
	case h == math.MinInt32:
		h = 0
	case h < 0:
		h = -h
	}
	return h % int32(n)
}
