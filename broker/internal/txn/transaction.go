package txn

import (
	"cmp"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/errcode"
)

const (
	noProducer = -1
	noEpoch    = -1
	noTime     = -1
	// transactionVersion2 is the transaction.version from which on each transaction has an
	// epoch of its own, and partitions join it with the first batch (KIP-890).
	transactionVersion2 = 2
	// epochMax is the last epoch that a producer is given. The one after it is left for the
	// coordinator, which fences the producer with it; the next producer gets another id.
	epochMax = math.MaxInt16 - 1
)

// transaction is one transactional id, and the transaction that its producer has open, if
// any. What it was given to say by the log is in status.
type transaction struct {
	id     string
	serial uint64 // names its writes and markers; never used twice
	shard  int32
	status
	// next is what is on its way into the log; until that is decided nothing else can begin.
	next *status
	// delivering: the markers are on their way, missing of them without an answer.
	delivering bool
	missing    int
}

// status is what a record of the log says of a transactional id. Times are the wall clock's,
// in milliseconds.
type status struct {
	state      State
	producerID int64
	// previousID is the producer id before the last transition, another one only after the
	// epochs of that were used up (KIP-360).
	previousID int64
	epoch      int16 // noEpoch until the first producer is in the log
	// lastEpoch is the epoch before, if its producer asked for the next one by itself, so that
	// it is given the same again should the answer be lost or be that its own transaction has to
	// be aborted first. The log does not keep it.
	lastEpoch int16
	// nextID is what the producer goes on with once the transaction is over, since this was
	// its last epoch; noProducer otherwise.
	nextID int64
	// version is the transaction.version that the producer works by: since 2 each transaction
	// has an epoch of its own.
	version       int16
	timeoutMillis int32
	partitions    []topicPartition // sorted
	started       int64            // of the transaction, or noTime
	updated       int64
}

type topicPartition struct {
	topic     string
	partition int32
}

func (a topicPartition) compare(b topicPartition) int {
	return cmp.Or(cmp.Compare(a.topic, b.topic), cmp.Compare(a.partition, b.partition))
}

// identity is a producer as a request names it.
type identity struct {
	id    int64
	epoch int16
}

// contains says that a partition belongs to the transaction.
func (s *status) contains(at topicPartition) bool {
	_, found := slices.BinarySearchFunc(s.partitions, at, topicPartition.compare)
	return found
}

// admits checks who wants to work on a transaction: only the producer that has the id, with
// the newest epoch, may.
func (t *transaction) admits(p identity) int16 {
	switch {
	case t.producerID != p.id:
		return errcode.InvalidProducerIDMapping
	case t.epoch != p.epoch:
		return errcode.ProducerFenced
	}
	return errcode.None
}

// hasEnded says that a producer asks for the end of a transaction that is decided, where each
// has its own epoch: the answer got lost, or its time was up.
func (t *transaction) hasEnded(p identity) bool {
	switch {
	case t.version < transactionVersion2 || t.state != CompleteCommit && t.state != CompleteAbort:
		return false
	case p.epoch == epochMax:
		return p.id == t.previousID && t.epoch == 0
	}
	return p.id == t.producerID && t.epoch == p.epoch+1
}

// knows says that a producer that names itself may have the transactional id again (KIP-360).
func (t *transaction) knows(p identity) bool {
	return t.epoch == noEpoch || p.id == t.producerID || p.id == t.previousID && p.epoch >= epochMax
}

// exhausted says that the next producer needs another id: there is no epoch left for it. One
// that names an epoch that is not the newest gets none anyway, but for the one that has had its
// own transaction aborted.
func (t *transaction) exhausted(expected *identity) bool {
	return t.epoch >= epochMax && (expected == nil || expected.epoch == t.epoch || t.epoch > epochMax && expected.epoch == t.lastEpoch)
}

// initialised is the state after InitProducerId. newID is the id to go on with if the epochs
// are exhausted.
func (t *transaction) initialised(expected *identity, newID int64, timeoutMillis int32, now int64) (status, int16) {
	s := t.status
	s.state, s.partitions, s.started, s.updated = Empty, nil, noTime, now
	s.previousID, s.nextID, s.timeoutMillis = t.producerID, noProducer, timeoutMillis
	switch {
	case t.exhausted(expected):
		s.producerID, s.epoch, s.lastEpoch = newID, 0, noEpoch
		if expected != nil {
			s.lastEpoch = expected.epoch
		}
	case expected == nil:
		s.epoch, s.lastEpoch = t.epoch+1, noEpoch
	case t.epoch == noEpoch || expected.epoch == t.epoch:
		s.epoch, s.lastEpoch = t.epoch+1, t.epoch
	case expected.epoch == t.lastEpoch:
		// It has been given the epoch already and did not hear of it, or had its own transaction
		// aborted. Nobody else has come since, or there would be no last epoch.
		s.previousID = t.previousID
	default:
		return s, errcode.ProducerFenced
	}
	return s, errcode.None
}

// extended is the state with more partitions; the first begin the transaction.
func (t *transaction) extended(added []topicPartition, version int16, now int64) status {
	s := t.status
	s.previousID, s.state, s.version, s.updated = t.producerID, Ongoing, version, now
	if t.state != Ongoing {
		s.started = now
	}
	s.partitions = slices.Concat(t.partitions, added)
	slices.SortFunc(s.partitions, topicPartition.compare)
	s.partitions = slices.Compact(s.partitions)
	return s
}

// ended is the state once the outcome is decided.
func (t *transaction) ended(commit bool, version int16, now int64) status {
	s := t.status
	s.previousID, s.state, s.version, s.updated = t.producerID, prepares(commit), version, now
	if t.state != Ongoing {
		s.started = now // nothing has been written to it
	}
	return s
}

// raised is the same with the epoch of the next transaction, which the markers bear already:
// whatever comes late is told from what belongs to that one (KIP-890). nextID is the id to go
// on with if the epochs are exhausted.
func (s status) raised(nextID int64) status {
	s.lastEpoch = s.epoch
	s.epoch++
	s.nextID = nextID
	return s
}

// fenced is the same when its producer loses the transaction to the coordinator, and may not
// go on in what it takes for the same one (KAFKA-6119). Where each has its own epoch, it is
// welcome again once it has aborted, with nextID if this was its last one.
func (s status) fenced(nextID int64) status {
	s.epoch++
	s.lastEpoch = noEpoch
	s.nextID = nextID
	return s
}

// outlives says that a producer whose transaction is taken from it needs another id to go on with.
func (t *transaction) outlives() bool { return t.version >= transactionVersion2 && t.epoch >= epochMax }

// successor is who goes on after the transaction.
func (s *status) successor() identity {
	if s.nextID != noProducer {
		return identity{s.nextID, 0}
	}
	return identity{s.producerID, s.epoch}
}

// completed is the state once every partition has its marker.
func (t *transaction) completed(now int64) status {
	s := t.status
	s.previousID, s.partitions, s.updated = t.producerID, nil, now
	next := t.successor()
	s.producerID, s.epoch, s.nextID = next.id, next.epoch, noProducer
	s.state = CompleteAbort
	if t.state == PrepareCommit {
		s.state = CompleteCommit
	}
	return s
}

// valueVersion is the version of TransactionLogValue that is written: the first with room
// for the previous producer id. Kafka writes it since transaction.version 1.
const valueVersion = 1

func (s *status) value() *kmsg.TxnMetadataValue {
	v := kmsg.NewTxnMetadataValue()
	v.Version, v.State = valueVersion, kmsg.TransactionState(s.state)
	v.ProducerID, v.PreviousProducerID, v.ProducerEpoch = s.producerID, s.previousID, s.epoch
	v.NextProducerID, v.ClientTransactionVersion = s.nextID, s.version
	v.TimeoutMillis, v.StartTimestamp, v.LastUpdateTimestamp = s.timeoutMillis, s.started, s.updated
	if s.state != Empty { // which has null instead of none
		v.Topics = []kmsg.TxnMetadataValueTopic{}
	}
	for _, at := range s.partitions {
		if n := len(v.Topics); n == 0 || v.Topics[n-1].Topic != at.topic {
			t := kmsg.NewTxnMetadataValueTopic()
			t.Topic = at.topic
			v.Topics = append(v.Topics, t)
		}
		t := &v.Topics[len(v.Topics)-1]
		t.Partitions = append(t.Partitions, at.partition)
	}
	return &v
}

// statusOf reads a record's value, Kafka's own too.
func statusOf(value []byte) (status, error) {
	var v kmsg.TxnMetadataValue
	if err := v.ReadFrom(value); err != nil {
		return status{}, err
	}
	if v.State < 0 || State(v.State) >= Dead {
		return status{}, errUnknownState
	}
	s := status{
		state: State(v.State), producerID: v.ProducerID, previousID: v.PreviousProducerID, epoch: v.ProducerEpoch, lastEpoch: noEpoch,
		nextID: v.NextProducerID, version: v.ClientTransactionVersion,
		timeoutMillis: v.TimeoutMillis, started: v.StartTimestamp, updated: v.LastUpdateTimestamp,
	}
	for i := range v.Topics {
		for _, p := range v.Topics[i].Partitions {
			if p < 0 {
				return status{}, errNoPartition
			}
			s.partitions = append(s.partitions, topicPartition{v.Topics[i].Topic, p})
		}
	}
	slices.SortFunc(s.partitions, topicPartition.compare)
	return s, nil
}
