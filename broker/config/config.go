// Package config owns the one table of Kafka's topic and broker properties:
// their names, types, bounds, defaults and meaning, and the typed structs that
// the rest of the core reads. Defaults and bounds are those of Kafka 4.4.
//
// It never performs I/O and never reads a clock: text comes in, a struct or one
// clear error comes out. A property that Kafka knows but that this broker does
// not act upon is refused, because a setting that silently does nothing is how
// a test proves the wrong thing.
package config

import (
	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/record"
)

// KV is one override as it was written: a property name and its text. The
// order of a []KV is kept in errors and descriptions.
type KV struct {
	Name  string
	Value string
}

// CleanupPolicy is a set of the two policies of cleanup.policy. Without any the log keeps
// everything but what is deleted by request.
type CleanupPolicy uint8

// The members of a CleanupPolicy; they may be combined.
const (
	CleanupDelete CleanupPolicy = 1 << iota
	CleanupCompact
)

// Has reports whether every policy of q is in p.
func (p CleanupPolicy) Has(q CleanupPolicy) bool { return p&q == q }

// CompressionType is compression.type of a topic. CompressionProducer keeps
// what the producer sent; every other value makes the leader recompress.
type CompressionType uint8

// The values of CompressionType. Those after CompressionProducer are in the
// order of the codec bits of a record batch, so codec = value - 1.
const (
	CompressionProducer CompressionType = iota
	CompressionUncompressed
	CompressionGzip
	CompressionSnappy
	CompressionLZ4
	CompressionZstd
)

var compressionNames = [...]string{"producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"}

// TimestampType is message.timestamp.type.
type TimestampType uint8

// The values of TimestampType, equal to the timestamp bit of a record batch.
const (
	CreateTime TimestampType = iota
	LogAppendTime
)

var timestampNames = [...]string{"CreateTime", "LogAppendTime"}

// ReplicaSelector is replica.selector.class, by what the class does (KIP-392).
type ReplicaSelector uint8

// The values of ReplicaSelector.
const (
	// SelectLeader sends every consumer to the leader; Kafka's default (null).
	SelectLeader ReplicaSelector = iota
	// SelectRackAware prefers a replica in the consumer's client.rack.
	SelectRackAware
)

var selectorNames = [...]string{"", "org.apache.kafka.common.replica.RackAwareReplicaSelector"}

// Ratio is a share in parts per million, written as a decimal number from 0 to 1.
type Ratio int64

const ratioOne = 1_000_000

// Topic holds the effective settings of one topic. Times are milliseconds,
// sizes bytes. It is a plain comparable value: copy it freely.
type Topic struct {
	CleanupPolicy CleanupPolicy
	// SuspendsDeletions stops retention, compaction and DeleteRecords, whatever the other settings say. No property sets it:
	// a broker does, while it doubts the topic's properties.
	SuspendsDeletions bool

	RetentionMillis int64 // -1 keeps for ever
	RetentionBytes  int64 // per partition; -1 is no limit

	SegmentBytes        int64 // 1 MiB .. 2^31-1
	SegmentMillis       int64 // 1 ..
	SegmentJitterMillis int64 // 0 .. ; taken off SegmentMillis at random
	SegmentIndexBytes   int64 // 4 .. 2^31-1, per index file
	IndexIntervalBytes  int64 // 0 .. ; an index entry at most every so many bytes

	MaxMessageBytes int64 // largest record batch, after compression
	// MaxDecompressedMessageBytes is the largest record in a compressed batch: 1 .. 2^31-9
	MaxDecompressedMessageBytes int64

	MinInsyncReplicas     int64 // 1 ..
	CompressionType       CompressionType
	CompressionLevels     record.Levels
	UncleanLeaderElection bool

	MessageTimestampType     TimestampType
	TimestampBeforeMaxMillis int64 // how far a CreateTime may lie in the past
	TimestampAfterMaxMillis  int64 // how far a CreateTime may lie in the future

	FlushMessages int64 // 1 .. ; MaxInt64 leaves it to the operating system
	FlushMillis   int64 // 0 .. ; MaxInt64 leaves it to the operating system

	// Compaction, where CleanupPolicy has it.
	MinCleanableDirtyRatio Ratio
	MinCompactionLagMillis int64 // how long a record stays as it was written
	MaxCompactionLagMillis int64 // after how long it must have been compacted
	DeleteRetentionMillis  int64 // how long tombstones stay for readers to see

	// Which replicas the brokers' throttled rates are for.
	LeaderThrottledReplicas   ThrottledReplicas
	FollowerThrottledReplicas ThrottledReplicas

	DeadLetterQueue bool // share groups may leave records here

	FileDeleteDelayMillis int64 // from ".deleted" to unlink
	Preallocate           bool  // whether a new segment's file has its whole size

	Tiering TopicTiering
}

// Applies reports whether the broker may now delete the topic's records under a policy.
func (t *Topic) Applies(policy CleanupPolicy) bool {
	return t.CleanupPolicy.Has(policy) && !t.SuspendsDeletions
}

// Broker holds the effective settings of one node, broker and controller alike.
// Times are milliseconds unless the name says otherwise, sizes are bytes.
type Broker struct {
	// TopicDefaults are what a topic without overrides gets: Kafka's defaults
	// changed by the broker's synonyms (log.retention.hours and the like).
	TopicDefaults Topic

	Authorization Authorization

	// Bugs are rules that this broker breaks on purpose. No property sets them: only
	// a scenario can (known_bugs).
	Bugs bugs.Set

	// Behavior selects Apache Kafka's rule or ours where they differ.
	Behavior Behavior
	// Strict makes the controller refuse harmless unimplemented properties (brokerd --strict).
	Strict bool

	// Only BehaviorApacheKafka reads these.
	InitialRegistrationTimeoutMillis int64
	NetworkThreads                   int64
	IOThreads                        int64
	RecoveryThreads                  int64 // num.recovery.threads.per.data.dir
	LogFlushSchedulerIntervalMillis  int64

	// Socket buffers; -1 leaves one to the operating system.
	SocketSendBufferBytes           int64
	SocketReceiveBufferBytes        int64
	ReplicaSocketReceiveBufferBytes int64

	// Registration and the controller's view of this broker.
	BrokerRack                          string // empty when unset
	SessionTimeoutMillis                int64  // broker.session.timeout.ms
	HeartbeatIntervalMillis             int64  // broker.heartbeat.interval.ms
	ControlledShutdownEnable            bool
	AutoLeaderRebalanceEnable           bool
	LeaderImbalanceCheckIntervalSeconds int64
	UncleanElectionIntervalMillis       int64

	// The controller quorum.
	MetadataMaxIdleIntervalMillis         int64
	ControllerQuorumFetchTimeoutMillis    int64
	ControllerQuorumElectionTimeoutMillis int64
	ControllerQuorumRequestTimeoutMillis  int64
	MetadataSnapshotBytesMax              int64 // metadata.log.max.record.bytes.between.snapshots
	ControllerSocketTimeoutMillis         int64 // AlterPartition and the like

	// Replication.
	ReplicaFetchers                              int64 // for each leader
	ReplicaLagTimeMaxMillis                      int64
	ReplicaFetchWaitMaxMillis                    int64
	ReplicaFetchMinBytes                         int64
	ReplicaFetchMaxBytes                         int64 // per partition
	ReplicaFetchResponseMaxBytes                 int64
	ReplicaFetchBackoffMillis                    int64
	ReplicaSocketTimeoutMillis                   int64 // see FollowerTimeout
	ReplicaHighWatermarkCheckpointIntervalMillis int64
	ReplicaSelector                              ReplicaSelector
	LogFlushOffsetCheckpointIntervalMillis       int64
	LogFlushStartOffsetCheckpointIntervalMillis  int64
	LogRetentionCheckIntervalMillis              int64
	LogInitialTaskDelayMillis                    int64
	LogCleanerBackoffMillis                      int64
	LogCleanerBytesPerSecond                     Rate
	LogCleanerDisabled                           bool  // so that a Broker which a program fills in itself compacts
	LogCleanerDedupeBufferBytes                  int64 // bounds the map of keys
	ProducerIDExpirationMillis                   int64
	ProducerIDExpirationCheckIntervalMillis      int64
	FetchMaxBytes                                int64
	MaxIncrementalFetchSessionCacheSlots         int64
	MaxRequestPartitionSizeLimit                 int64 // DescribeTopicPartitions
	SocketRequestMaxBytes                        int64
	RequestTimeoutMillis                         int64
	MaxConnections                               int64 // the simulator enforces these two; brokerd has them in Node
	MaxConnectionsPerIP                          int64
	ConnectionsMaxIdleMillis                     int64

	// Over how many windows the rates are taken that quotas are compared with.
	QuotaWindows                 int64 // quota.window.num
	QuotaWindowSeconds           int64 // quota.window.size.seconds
	ControllerQuotaWindows       int64
	ControllerQuotaWindowSeconds int64

	// Throttled replication, in bytes/s of this broker; MaxInt64 is no limit.
	LeaderThrottledRate           int64 // leader.replication.throttled.rate
	FollowerThrottledRate         int64 // follower.replication.throttled.rate
	ReplicationQuotaWindows       int64
	ReplicationQuotaWindowSeconds int64

	LogDirs LogDirs

	// Topics.
	AutoCreateTopicsEnable   bool
	DeleteTopicEnable        bool
	AllowInternalTopicLoss   bool
	NumPartitions            int64
	DefaultReplicationFactor int64

	// Classic groups and committed offsets.
	GroupInitialRebalanceDelayMillis    int64
	GroupMinSessionTimeoutMillis        int64
	GroupMaxSessionTimeoutMillis        int64
	GroupMaxSize                        int64
	OffsetMetadataMaxBytes              int64
	OffsetsCommitTimeoutMillis          int64
	OffsetsTopicPartitions              int64
	OffsetsTopicReplicationFactor       int64
	OffsetsTopicSegmentBytes            int64
	OffsetsRetentionMinutes             int64
	OffsetsRetentionCheckIntervalMillis int64

	Groups
	ShareCoordinator ShareCoordinator

	// Transactions.
	TransactionMaxTimeoutMillis            int64
	TransactionAbortTimedOutIntervalMillis int64 // transaction.abort.timed.out.transaction.cleanup.interval.ms
	TransactionRemoveExpiredIntervalMillis int64 // transaction.remove.expired.transaction.cleanup.interval.ms
	TransactionalIDExpirationMillis        int64
	TransactionStatePartitions             int64
	TransactionStateReplicationFactor      int64
	TransactionStateMinISR                 int64
	TransactionStateSegmentBytes           int64
	TransactionPartitionVerificationEnable bool
	PlacementSeed                          int64
	BootstrapFeatures                      FeatureLevels
	Release                                Release
	ZooKeeper                              bool // the node stands for one of a ZooKeeper cluster; only a scenario sets it
	AddPartitionsRetryMillis               int64
	AddPartitionsRetryMaxMillis            int64

	Tiering BrokerTiering
}

// PartitionsPerRequestMax is how many partitions Kafka's controller creates for one request, and so for one new topic.
const PartitionsPerRequestMax = 10_000

// InternalTopicLossProperty is the static property with which an operator lets requests destroy the contents of internal topics.
const InternalTopicLossProperty = "windtunnel.internal.topics.allow.data.loss"

// ProtectsInternalTopics reports whether the node keeps the contents of the internal topics against any request. Kafka does not.
func (b *Broker) ProtectsInternalTopics() bool {
	return !b.AllowInternalTopicLoss && !b.Behavior.IsKafka()
}

// LogDirs are the properties of a broker with several log directories.
type LogDirs struct {
	FailureTimeoutMillis int64 // log.dir.failure.timeout.ms
	MoveBytesPerSecond   int64 // replica.alter.log.dirs.io.max.bytes.per.second; MaxInt64 is no limit
	QuotaWindows         int64
	QuotaWindowSeconds   int64
}
