package client

import (
	"time"

	"github.com/windtunnel/windtunnel/clock"
)

// Batch is a producer's batch as its observer sees it.
type Batch struct {
	Producer  int32
	Topic     int32
	Partition int32
	ID        uint64 // producer index << 40 | number of the batch; rises with each batch that is closed
	Count     int32
	Bytes     int // encoded, header included
	Acks      int8
	// ProducerID is -1 without idempotence; Epoch and Sequence are then -1 too.
	ProducerID int64
	Epoch      int16
	Sequence   int32
	// Transactional: it is part of the transaction that its producer has begun last.
	Transactional bool
	Attempts      int32 // sent so often, the present one included
	Leader        int32 // the broker that the last attempt went to
	// Renumbered is set if an earlier attempt may be in the log, and the producer has moved the batch to a new epoch all
	// the same, because a batch before it had expired.
	Renumbered bool
	// Resequenced is set if it got new sequence numbers after an attempt, for any reason. No broker can then tell a repeat.
	Resequenced bool
	// SharesSequence is set at the acknowledgement, if another batch may have been sent with the same sequence. A broker that has
	// stored the other batch takes this batch for a repeat, and responds with the other batch's offset.
	SharesSequence bool
	// HeldUpBy is what it had to wait for longest before this attempt: Kafka's name of the error that
	// an earlier one met, or request.timeout.ms, its own or that of requests before it. Mostly empty.
	HeldUpBy  string
	HeldUpFor time.Duration
	Intended  []Due    // when the records were due, in their order
	Keys      []Key    // of the records, in their order; empty where none has a key
	Origins   []Origin // of a Copier's records, in their order
	// Opened is when it took its first record. That is later than the record was due if a full buffer had blocked the application.
	Opened clock.Instant
	Now    clock.Instant
}

// Due is a run of consecutive records that were due at the same instant: a load
// that sends as fast as it can has thousands of them, which then cost no more
// than one.
type Due struct {
	At    clock.Instant
	Count int32
}

// appendDue adds records to a list of runs.
func appendDue(list []Due, at clock.Instant, count int32) []Due {
	if n := len(list); n > 0 && list[n-1].At == at {
		list[n-1].Count += count
		return list
	}
	return append(list, Due{at, count})
}

// TransactionStage says what has just become of a transaction.
type TransactionStage uint8

// The stages. One whose producer is killed has no last one.
const (
	TransactionBegun   TransactionStage = iota
	TransactionEnding                   // its coordinator is about to be asked to end it
	TransactionEnded                    // it says that it has been ended
	TransactionGivenUp                  // the producer was fenced
)

// Transaction is a producer's transaction as its observer sees it.
type Transaction struct {
	Producer int32
	// FirstBatch is a lower bound of its batches' ids, and above those of the batches of
	// every transaction before it.
	FirstBatch uint64
	ProducerID int64
	Epoch      int16
	Granted    bool // the coordinator has given the producer id and epoch since the transaction before
	Stage      TransactionStage
	Commit     bool // what was asked for, or has been done
	Overdue    bool // it has been open for longer than transaction.timeout.ms
	Failed     bool // an error makes the application abort it
	// EndAbandoned is set once the producer has given up waiting for the response to an EndTxn that does not end its
	// epoch (transaction.version below 2). That request can still arrive, and end a later transaction.
	EndAbandoned bool
	Now          clock.Instant
}

// Exchange is a Produce or a Fetch that has been answered, or a Produce that has no answer,
// as brokers count it for their quotas.
type Exchange struct {
	Client    int32         // index of the producer, or number of the reader
	Bytes     int           // of the Produce, or of the answer to the Fetch
	Throttled time.Duration // throttle_time_ms: how long the broker has the client wait now
	Now       clock.Instant
}

// ProducerObserver is told what becomes of batches. The calls are made inside
// Step; what they are given is valid during the call only. Every batch that is
// Invoked ends with exactly one call of Acked or Failed, or is Split; one that has
// only Began is Dropped.
type ProducerObserver interface {
	// Began says that a record due then is the first of a new batch, which waits to be sent.
	Began(p TopicPartition, due clock.Instant)
	// Invoked is the first time that the batch goes on the wire.
	Invoked(b *Batch)
	// Acked says that the broker has the batch. The offset is -1 if it gave
	// none (acks=0, or a duplicate whose offset it no longer knows).
	Acked(b *Batch, baseOffset int64)
	// Failed gives the batch up. It is definite when no attempt can have been
	// appended; otherwise the records may be there, or appear later.
	Failed(b *Batch, code int16, reason string, definite bool)
	// Dropped tells of records that were never sent: no buffer or metadata within
	// max.block.ms, or the delivery time-out before the first attempt. Without metadata
	// no partition has been chosen: it is -1.
	Dropped(p TopicPartition, due []Due, reason string)
	// Retried says that the batch will be sent again.
	Retried(b *Batch, code int16)
	// Split says that the broker found the batch too large and that its records
	// go on in batches with ids of their own; definite is as in Failed.
	Split(b *Batch, definite bool)
	// Produced comes before what becomes of the batches of the request.
	Produced(e Exchange)
	// Transaction is told of each stage of a transaction. One may be asked to commit and,
	// when that is refused, to abort.
	Transaction(t *Transaction)
}

// Delivery is a run of consecutive records of one producer's batch that the
// application is given.
type Delivery struct {
	Reader      int32
	Topic       int32
	Partition   int32
	BaseOffset  int64
	Count       int32
	BatchID     uint64
	FirstIndex  int32   // of the first record of the run, within the producer's batch
	BatchCount  int32   // records of the producer's batch
	Intended    []Due   // of the run's records, in their order
	Keys        []Key   // of the run's records, if ConsumerConfig.Keys asks for them
	Sizes       []int32 // of their values, if a Copier reads them
	LeaderEpoch int32   // of the stored batch
	ProducerID  int64   // under which it is part of a transaction; -1 if it is of none
	// DeliveryCount is how often the records have been delivered to a share group, this time
	// included, as their leader counts; 0 in other groups.
	DeliveryCount int16
	FetchAnswer
	Now clock.Instant
}

// FetchAnswer is where records come from. The application may get them later.
type FetchAnswer struct {
	Asked   clock.Instant // when the request was sent
	Fetched clock.Instant // when the answer came
	Broker  int32         // that was asked,
	Epoch   int32         // as of this leader epoch
}

// PositionReason says why a position was set other than by reading on.
type PositionReason uint8

// The reasons.
const (
	PositionCommitted  PositionReason = iota // taken from the group's committed offset
	PositionReset                            // nothing was committed: auto.offset.reset
	PositionOutOfRange                       // the offset was out of range: auto.offset.reset
	PositionTruncated                        // the log was truncated behind the consumer (KIP-320)
	PositionCarried                          // it is of a former topic of that name; -1 if there was none
)

func (r PositionReason) String() string {
	return [...]string{"committed", "reset", "out of range", "truncated", "carried"}[r]
}

// PassedOver is a stretch without records up to an offset, behind what was
// delivered before.
type PassedOver struct {
	Reader    int32
	Topic     int32
	Partition int32
	To        int64 // the new position
	FetchAnswer
}

// Marker is the end of a transaction in a partition. It has an offset like a record.
type Marker struct {
	Reader     int32
	Topic      int32
	Partition  int32
	Offset     int64
	ProducerID int64
	Epoch      int16
	Commit     bool // else it aborts
	FetchAnswer
}

// Commit is a commit of one partition's offset.
type Commit struct {
	Reader    int32
	Topic     int32
	Partition int32
	Offset    int64
	// LeaderEpoch is that of the last record before Offset, -1 if it is not known.
	LeaderEpoch int32
	Generation  int32 // -1 without a group's generation
	// Token is the commit's metadata: no two attempts of the run share one.
	Token uint64
	Now   clock.Instant
	// Since is the time to which an administrator takes a group back, and Asked when the offset was asked for that
	// a leader has found for it; or 0.
	Since, Asked clock.Instant

	index int32 // of the topic when it was sent; Topic is its place in the configuration until the observer is told
}

// ListedEnd is an answer of ListOffsets for the end of a partition.
type ListedEnd struct {
	Reader    int32
	Topic     int32
	Partition int32
	Offset    int64
	Epoch     int32         // in which the broker that answered leads
	Invoked   clock.Instant // when the question was sent
	Broker    int32         // that has responded
}

// ConsumerObserver is told what a consumer sees. The calls are made inside
// Step; what they are given is valid during the call only.
type ConsumerObserver interface {
	Delivered(d *Delivery)
	// Skipped shows a record that the application could not read, and has passed over.
	Skipped(d *Delivery)
	// Withheld shows records of an aborted transaction, which a read_committed consumer is
	// not given; Marker what no consumer is given.
	Withheld(d *Delivery)
	Marker(m *Marker)
	// Fetched comes with each answer to a fetch, before anything that is in it.
	Fetched(e Exchange)
	// HighWatermark is what each answer to a fetch claims. The leader's epoch is -1
	// if a follower answered, whose high watermark comes later (KIP-392).
	HighWatermark(reader int32, p TopicPartition, highWatermark int64, leaderEpoch int32)
	Position(reader int32, p TopicPartition, offset int64, reason PositionReason)
	// PassedOver says that the position has moved to an offset over some at which
	// there is no record: compaction has emptied a batch, or cut off its end.
	PassedOver(o *PassedOver)
	// CommitInvoked comes before the request is sent, Committed with its
	// outcome. ok false with an empty code 0 is a lost answer: unknown.
	CommitInvoked(c *Commit)
	Committed(c *Commit, ok bool, code int16)
	// FetchInvoked comes before the committed offset of a partition is asked for,
	// FetchAnswered with the answer: the offset (-1 for none) and the token of the
	// commit that put it there. ok false is a lost answer or an error.
	FetchInvoked(reader int32, p TopicPartition)
	FetchAnswered(reader int32, p TopicPartition, offset int64, token uint64, ok bool)
	// Assigned, Revoked and Lost are the calls of a rebalance listener.
	Assigned(reader, generation int32, memberID string, partitions []TopicPartition)
	Revoked(reader, generation int32, memberID string, partitions []TopicPartition)
	Lost(reader, generation int32, memberID string, partitions []TopicPartition)
	// PolledLate says that the consumer leaves its group, since its application has not polled
	// for max.poll.interval.ms.
	PolledLate(reader int32)
	// Corrupt is a wrong CRC, payload header or filler: always a violation.
	Corrupt(reader int32, p TopicPartition, offset int64, what string)
	// ListedEnd is a read of the end; the broker must not answer with less than
	// what was acked before it was invoked (KIP-207).
	ListedEnd(l *ListedEnd)
	// ListInvoked comes before a ListOffsets is sent for the partition.
	ListInvoked(reader int32, p TopicPartition, now clock.Instant)
	// Stopped says that the consumer gave up: a fatal error, or auto.offset.reset
	// is none.
	Stopped(reader int32, code int16, reason string)
}

// Acquired are consecutive records that a member of a share group (KIP-932) holds from now on. Its
// application is given them later, or never.
type Acquired struct {
	Reader        int32
	Topic         int32
	Partition     int32
	First, Last   int64 // offsets
	DeliveryCount int16
	Session       int64 // of the member with the broker: no two of its sessions there share a number
	FetchAnswer
}

// Acknowledgement is what a member of a share group says of consecutive records.
type Acknowledgement struct {
	Reader      int32
	Topic       int32
	Partition   int32
	First, Last int64 // offsets
	Type        AcknowledgeType
	Now         clock.Instant
}

// ShareObserver is told what a consumer of a share group sees beside its deliveries.
type ShareObserver interface {
	Acquired(a *Acquired)
	// Acknowledging comes before the request is sent, Acknowledged with the broker's word: 0 is a
	// success, and NETWORK_EXCEPTION the loss of the answer.
	Acknowledging(a *Acknowledgement)
	Acknowledged(a *Acknowledgement, code int16)
	// Continued comes with each answer of a session, whose request was sent at an instant: until
	// then the broker has kept the session, and the member what it held.
	Continued(reader, broker int32, session int64, asked clock.Instant)
	// Unanswered says that the answer to a fetch, which was sent at an instant, is lost, with the records of these partitions that may have been
	// in it.
	Unanswered(reader int32, partitions []TopicPartition, asked clock.Instant)
}

// AdminObserver is told what an administrator has done.
type AdminObserver interface {
	Created(topic string, code int16)
	// Operated ends an operation; the code is that of its last try.
	Operated(o *Operation, code int16)
	// Resetting comes before a group's offset is committed for ResetOffsets, Reset with the outcome:
	// 0 is a success, and NETWORK_EXCEPTION the loss of the answer.
	Resetting(group string, c *Commit)
	Reset(c *Commit, code int16)
	// Refused comes when the cluster would not create or delete a topic of a storm.
	Refused(topic string, code int16)
	// Probed comes when a probe falls due, and when it is done.
	Probed(intended, now clock.Instant, done bool)
}

// ProducerStats counts records unless said otherwise.
type ProducerStats struct {
	Due            int64 // came into being
	Dropped        int64
	Acked          int64
	Failed         int64 // definitely
	Unknown        int64 // given up, may have been appended
	RetriedBatches int64
	EpochBumps     int64
	BufferedBytes  int64 // of buffer.memory in use
	InFlight       int64 // requests without an answer
	Committed      int64 // transactions
	Aborted        int64 // transactions
	Fenced         int64 // times that it was fenced, and began anew
}

// ConsumerStats counts over all of a consumer's life.
type ConsumerStats struct {
	Fetches    int64
	Rebalances int64
	Assigned   int64 // partitions
}
