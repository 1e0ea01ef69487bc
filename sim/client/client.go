// Package client owns simulated Kafka clients: a producer, a consumer and an
// administrator. What a library decides for itself is one value, Rules: that of
// Java's clients, librdkafka, sarama, franz-go or kafkajs. Each client is an edge.Machine: frames, connections and wake-ups
// come in, frames, dials and wake-ups go out.
//
// A client never performs I/O, never looks at a broker but through its
// connections, and never is kinder than the real one: what a wrong
// configuration loses, doubles or reorders is lost, doubled or reordered here.
// What happens is reported to an observer; whether it was right is decided
// elsewhere.
package client

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
)

// Address is one entry of bootstrap.servers.
type Address struct {
	Host string
	Port int32
}

// Topic names a topic and gives the number by which observers and payloads
// know it, 0 to 65535.
type Topic struct {
	Name  string
	Index int32
	// Number, if the topic may be deleted and created again in the run, tells the index of the one with an
	// id: it is another topic. Index is then that of the one which the client knows. Nil: there is one only.
	Number func(id [16]byte) int32
}

// now is the index of the topic with an id, which has the name now.
func (t *Topic) now(id [16]byte) int32 {
	if t.Number == nil || id == ([16]byte{}) {
		return t.Index
	}
	return t.Number(id)
}

// TopicPartition names a partition by the index of its topic.
type TopicPartition struct {
	Topic     int32
	Partition int32
}

// Identity is what every client is given.
type Identity struct {
	// Name is the client.id unless the settings have one.
	Name      string
	Bootstrap []Address // at least one
	Seed      uint64    // for the client's own jitter; another one for each boot
	Boot      int       // which life of the client this is, from 1
	// LongRunning says that the client stands for one that started long before the run. Its periodic timers (metadata
	// refresh, heartbeat, automatic commit) then begin at a seeded point of their period.
	LongRunning bool
	// StartsAt is when the process of a producer or a consumer starts. Until then the client opens no connection.
	StartsAt clock.Instant
	// ExitsOnError ends the process at the first error that reaches the application.
	ExitsOnError bool
	// Rules replace those of the library that the settings name, unless they are nil.
	Rules *Rules
}

// ProducerConfig describes a producer.
type ProducerConfig struct {
	Identity
	// Index is unique over the run, over reboots too: batch ids begin with it.
	// 0 to 2^24-1.
	Index    int32
	Settings clientconfig.Producer
	Topic    Topic
	// MoreTopics are written in turn with Topic, or as a Replayed load says. None may be created
	// again, and there are no transactions with them.
	MoreTopics []Topic
	Load       Load
	// Transactions has a meaning with a transactional.id only.
	Transactions TransactionPlan
	Observer     ProducerObserver
	// Pacer is nil if the application sends each record when it is due. It is for open loops only.
	Pacer Pacer
	// Established says that the producer stands for one that has written to all of today's partitions before the run.
	Established bool
	// EventAge is how much older than its send the timestamp of each record is.
	EventAge time.Duration
}

// Pacer lets an application hold records back and send them together.
type Pacer interface {
	// SendAt is when a record is sent that would be due at an instant. It then counts as due. If it is part of a burst,
	// batchBytes replaces batch.size; otherwise that is 0. The answer may change, if the producer is woken.
	SendAt(due clock.Instant) (at clock.Instant, batchBytes int64)
}

// LoadKind says when records come into being.
type LoadKind uint8

// The kinds of load.
const (
	// ConstantRate is an open model: records are due at exact instants,
	// whatever the cluster does.
	ConstantRate LoadKind = iota
	// RampingRate is the same with a rate that moves along Stages.
	RampingRate
	// ConstantVUs is a closed model: so many records outstanding at a time.
	ConstantVUs
	// SharedIterations sends a number of records as fast as the cluster takes
	// them.
	SharedIterations
	// Handed sends what a Copier is given.
	Handed
	// Replayed sends the records of Load.Source.
	Replayed
)

// Rate is Count records every Per, which divides an hour.
type Rate struct {
	Count int64
	Per   time.Duration
}

// Stage moves the rate in a straight line to Target.
type Stage struct {
	Duration time.Duration
	Target   Rate
}

// Load is what a producer sends, and when.
type Load struct {
	Kind  LoadKind
	Start clock.Instant
	// End is when no further record comes into being; clock.Never is no end.
	End clock.Instant
	// Rate is that of all instances together: of its records, counted from 0,
	// instance k of n takes k, k+n, and so on. RampingRate starts from it.
	Rate   Rate
	Stages []Stage // RampingRate; the last target stays until End

	VUs       int64         // ConstantVUs: records outstanding in this producer
	ThinkTime time.Duration // ConstantVUs: between an outcome and the next record

	Records int64 // SharedIterations: of all instances together
	// Outstanding bounds the batches of this producer that have no outcome yet
	// (SharedIterations); 0 is OutstandingDefault.
	Outstanding int64

	Instance, Instances int64 // 0 and 1 for a lone producer

	// MessageSizeBytes is the size of every value, PayloadHeaderBytes at least.
	MessageSizeBytes int
	// Sizes, unless it is empty, are the sizes from which that of each value is drawn instead.
	Sizes   []int32
	Variety Variety
	Source  RecordSource // Replayed; its records have their own keys and sizes
	Keys    Keys
	// PartitionBounds, unless it is empty, has the running sums of the partitions' shares. The application then names each
	// record's partition.
	PartitionBounds []int64
	// BatchRecords, when not 0, closes every batch at exactly so many records
	// (the last one of a load may have fewer); linger.ms and batch.size then have
	// no say.
	BatchRecords int32

	// feed is the Source of a Replayed load to which a mirror adds records as it goes.
	feed *feed
}

// OutstandingDefault is Load.Outstanding's: twice what a producer has in flight to three
// brokers that lead four partitions each.
const OutstandingDefault = 128

// KeyDistribution says how keys are drawn.
type KeyDistribution uint8

// The distributions.
const (
	NoKeys KeyDistribution = iota
	UniformKeys
	ZipfKeys
	SequentialKeys
	HotKey
)

// Keys says how records get their keys, which are the numbers 0 to
// Cardinality-1 as eight bytes, big endian.
type Keys struct {
	Distribution KeyDistribution
	Cardinality  int64
	Exponent     int64 // ZipfKeys, in hundredths: 99 is 0.99
	SharePPM     int64 // HotKey: the share of key 0 in parts per million
	// TombstonesPPM is the share of records that have a key and no value, in parts
	// per million. What identifies such a record stands in a header.
	TombstonesPPM int64
}

// Window is a stretch of time [From, To).
type Window struct {
	From, To clock.Instant
}

// ConsumerConfig describes a consumer.
type ConsumerConfig struct {
	Identity
	Index    int32 // the reader's number in the observer's calls, unique over the run
	Settings clientconfig.Consumer
	Topics   []Topic
	// Assign reads all partitions of the topics without a group's help:
	// assign() instead of subscribe(). Offsets are committed only if the
	// settings name a group.
	Assign bool
	// CommitAfterPoll commits what a poll returned once it has been processed,
	// and waits for the answer: commitSync. Only when enable.auto.commit is off.
	CommitAfterPoll bool
	// CommitsChanges leaves the partitions whose offset has not moved out of a commit, whatever the library.
	CommitsChanges bool
	ProcessingTime time.Duration // of each record
	Start          clock.Instant
	Stop           clock.Instant // close() is called then; clock.Never is never
	// Stalls are stretches in which the application does not poll; the client's
	// heartbeat goes on as the Java client's thread does. In the order of time.
	Stalls []Window
	// Ends makes the consumer ask for the end of each of its partitions this
	// often (ListOffsets); 0 is never.
	Ends time.Duration
	// SkipEnds, if set, leaves out those requests while it returns true.
	SkipEnds func() bool
	// BulkPause, if not 0, makes a consumer that has caught up wait up to this long between two polls, so
	// that it reads in few large fetches.
	BulkPause time.Duration
	// HolePause delays a reset if the same offset was out of range the last time too. A consumer that meets a hole in a tiered log
	// otherwise reads up to that hole again and again, as fast as it can.
	HolePause time.Duration
	// RereadsWithoutPause is how many such resets come before the first HolePause.
	RereadsWithoutPause int32
	// Keys has the observer told each record's key (Delivery.Keys).
	Keys bool
	// Anew has the consumer begin a topic that was created again at its first record, which Java's does not
	// (see recreated).
	Anew     bool
	Observer ConsumerObserver
	// Unreadable tells of records that cannot be deserialized; nil is none. A poll returns what comes before
	// such a record, and the next one throws, as KafkaConsumer's: then the process ends, and whoever looks
	// after it starts another, unless the application seeks past the record.
	Unreadable     func(p TopicPartition, offset int64) bool
	SkipUnreadable bool
	// ExtraWork, which needs Unreadable, is how much longer than others a record takes. It may be nil.
	ExtraWork func(p TopicPartition, offset int64) time.Duration
	// Earliest, if set, is the first offset of a partition that the consumer wants when it resets to the
	// earliest one.
	Earliest func(p TopicPartition) int64
	// Committed, if set, may return an offset that the group committed before the run. It replaces that of a reset.
	Committed func(p TopicPartition) (offset int64, holds bool)
	// CommittedAt is when the consumer may begin to read at such an offset.
	CommittedAt clock.Instant
	// KeepsSession makes close() send no LeaveGroup, as in Kafka Streams.
	KeepsSession bool
	// State is nil for an application without a state store.
	State *StateConfig
	// Sink is nil for an application that has finished a record once it has processed it. It excludes State.
	Sink *SinkConfig
	// Work may be nil.
	Work WorkObserver
	// Share has a meaning with ProtocolShare only.
	Share ShareApplication
	// CrossCheck, if set, is shown what the consumer decodes.
	CrossCheck CrossChecker
}

// CrossChecker compares what a consumer decodes with another decoder. It must change and keep nothing that it is shown.
type CrossChecker interface {
	// Response gets a Fetch response, and the frame in which its body begins at an offset.
	Response(decoded *wire.FetchResponse, frame *edge.Buffer, bodyAt int)
	// Batch gets a batch whose checksum is right.
	Batch(b record.Batch)
}

// AdminConfig describes an administrator.
type AdminConfig struct {
	Identity
	Common clientconfig.Common // DefaultCommon unless a scenario says otherwise
	Topics []NewTopic
	// Brokers is how many must serve before the topics are created: what is placed
	// earlier lies on those that were first, all of a partition in two zones perhaps.
	Brokers int
	// Operations are carried out in order, each when its time has come.
	Operations []Operation
	Probe      Probe
	Observer   AdminObserver // may be nil
}

// Probe is a change that an administrator makes again and again to see whether it
// can: a topic's property is set to a value and the override taken back in turn,
// both with IncrementalAlterConfigs. A probe that fails is tried until it succeeds;
// those that fall due meanwhile are left out. Every zero is no probe.
type Probe struct {
	From, To        clock.Instant
	Every           time.Duration
	Topic           string
	Property, Value string
}

// NewTopic is a topic to create.
type NewTopic struct {
	Name              string
	Partitions        int32
	ReplicationFactor int16
	Configs           []clientconfig.KV
	// Assignment gives the replicas of each partition, the preferred leader
	// first; nil leaves it to the controller.
	Assignment [][]int32
}

// DefaultCommon returns the settings that all clients share, at their defaults.
func DefaultCommon() clientconfig.Common { return clientconfig.DefaultProducer().Common }

// cut takes one element out of a list, in its place. Mostly it is the only one.
func cut[T any](list []T, at int) []T {
	last := len(list) - 1
	if at < last {
		copy(list[at:], list[at+1:])
	}
	return list[:last]
}
