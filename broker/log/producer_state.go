package log

import (
	"fmt"
	"math"
	"slices"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

const (
	// batchesRemembered is how many batches of a producer are known with their
	// offsets; it equals the in-flight limit of idempotent producers.
	batchesRemembered = 5
	// batchSlots is how many there is room for, in a ring: a power of two.
	batchSlots = 8
	// recordsBeforeMax bounds how far back a batch is known to be in the log: half
	// of the sequence numbers, so that what comes next is never taken for it.
	recordsBeforeMax = 1 << 30
)

// producerBatch is one remembered batch.
type producerBatch struct {
	lastOffset   int64
	timestamp    int64
	lastSequence int32
	offsetDelta  int32
}

func (b *producerBatch) firstSequence() int32 {
	return record.DecrementSequence(b.lastSequence, b.offsetDelta)
}

// producerEntry is what a log knows of one producer id.
type producerEntry struct {
	id               int64
	epoch            int16
	oldest, count    uint8 // of the batches that are remembered: where they begin, modulo batchSlots
	before           int32 // records known to precede the oldest batch without a gap
	coordinatorEpoch int32
	txnFirst         int64 // first offset of the open transaction, -1
	lastTimestamp    int64 // milliseconds, decides on expiry
	batches          [batchSlots]producerBatch
}

// batch returns one of the batches that are remembered, of which 0 is the oldest.
func (e *producerEntry) batch(i uint8) *producerBatch { return &e.batches[(e.oldest+i)%batchSlots] }

func (e *producerEntry) last() *producerBatch {
	if e.count == 0 {
		return nil
	}
	return e.batch(e.count - 1)
}

func (e *producerEntry) remember(b producerBatch) {
	if e.count == batchesRemembered {
		e.forgetOldest()
	}
	*e.batch(e.count) = b
	e.count++
}

// forgetOldest drops the offsets of the oldest of at least two batches.
func (e *producerEntry) forgetOldest() {
	oldest := e.batch(0)
	if records := oldest.offsetDelta + 1; record.InSequence(oldest.lastSequence, e.batch(1).firstSequence()) {
		e.before = min(e.before, recordsBeforeMax-records) + records
	} else {
		e.before = 0
	}
	e.oldest++
	e.count--
}

// holds tells whether a batch, given by its sequences, is one of those whose
// offsets have been forgotten. Within an epoch there is no gap, so what precedes
// the remembered batches is in the log.
func (e *producerEntry) holds(first, last int32) bool {
	if e.before == 0 {
		return false
	}
	// Distances backwards from the oldest batch, sequences being modulo 2^31.
	const mask = 1<<31 - 1
	oldest := e.batch(0).firstSequence()
	toFirst, toLast := (oldest-first)&mask, (oldest-last)&mask
	return toLast >= 1 && toLast <= toFirst && toFirst <= e.before
}

// producerState is the state of every producer of one log: ids and, once they are
// many, index find an id's entry in entries. It is updated when a batch is
// accepted, before it is written.
type producerState struct {
	ids     []int64
	index   map[int64]int32
	entries []producerEntry
	// expired is a producer that was forgotten, the last one, or stands for those who
	// may have been: while there is none and the log has lost nothing at its start, a
	// producer without an entry has never written to it. Snapshots keep it therefore.
	expired *producerEntry

	transactions transactions
	// unremembered is behind the last batch that the state depends on without being
	// remembered: a marker, or one that a coordinator has written.
	unremembered int64
}

// idsScanned is how many ids are looked through, which for a few is faster than
// a map.
const idsScanned = 16

func (s *producerState) get(id int64) *producerEntry {
	if len(s.ids) <= idsScanned {
		if i := slices.Index(s.ids, id); i >= 0 {
			return &s.entries[i]
		}
		return nil
	}
	if i, ok := s.index[id]; ok {
		return &s.entries[i]
	}
	return nil
}

func (s *producerState) reset() {
	clear(s.index)
	s.ids, s.entries, s.expired = s.ids[:0], s.entries[:0], nil
	s.transactions, s.unremembered = transactions{}, 0
}

func (s *producerState) put(e producerEntry) *producerEntry {
	if s.index == nil {
		s.index = make(map[int64]int32)
	}
	if i, ok := s.index[e.id]; ok {
		s.entries[i] = e
		return &s.entries[i]
	}
	s.index[e.id] = int32(len(s.entries))
	s.ids, s.entries = append(s.ids, e.id), append(s.entries, e)
	return &s.entries[len(s.entries)-1]
}

// check says whether a leader may append the batch. whole is whether the state has seen the
// log from its first record on.
func (s *producerState) check(h *head, whole bool) (AppendInfo, error) {
	if h.producer < 0 {
		return AppendInfo{}, nil
	}
	e := s.get(h.producer)
	switch {
	case h.attributes.Control():
		return AppendInfo{}, e.checkMarker(h)
	case e != nil && h.producerEpoch < e.epoch:
		return AppendInfo{}, fmt.Errorf("%w: producer %d has epoch %d, log has %d", ErrInvalidProducerEpoch, h.producer, h.producerEpoch, e.epoch)
	}
	// What a coordinator writes for a producer has no sequence: it sends nothing again.
	if h.sequence != record.EmptySequence {
		if info, err := s.checkSequence(e, h, whole); err != nil {
			return info, err
		}
	}
	if e != nil && e.txnFirst >= 0 && !h.attributes.Transactional() {
		return AppendInfo{}, fmt.Errorf("%w: producer %d has one since offset %d", ErrInvalidTxnState, h.producer, e.txnFirst)
	}
	return AppendInfo{}, nil
}

// checkSequence holds a batch against those that the producer, of which e may be nil, has
// written. If no producer has expired and the state is whole, one without a batch has never
// written to the log and must start at 0: what it has sent before went to another
// leader and will be sent again to this one, and must not be overtaken. Kafka 4.4 does not
// require that; see applyKafkaRules.
func (s *producerState) checkSequence(e *producerEntry, h *head, whole bool) (AppendInfo, error) {
	id, epoch := h.producer, h.producerEpoch
	first, last := h.sequence, h.lastSequence()
	if e == nil {
		if whole && s.expired == nil && first != 0 {
			mark.Hit("overtaken-by-an-unknown-producer")
			return AppendInfo{}, fmt.Errorf("%w: producer %d starts at %d in a log that it has never written to", errFirstSequence, id, first)
		}
		return AppendInfo{}, nil
	}
	// The marker of a transaction may have brought the epoch of the next one (KIP-890).
	if epoch > e.epoch || e.count == 0 {
		if first != 0 {
			return AppendInfo{}, fmt.Errorf("%w: producer %d starts epoch %d at %d", ErrOutOfOrderSequence, id, epoch, first)
		}
		return AppendInfo{}, nil
	}
	for i := range e.count {
		if d := e.batch(i); d.lastSequence == last && d.firstSequence() == first {
			return AppendInfo{
				BaseOffset: d.lastOffset - int64(d.offsetDelta), LastOffset: d.lastOffset, LogAppendTime: d.timestamp,
			}, ErrDuplicate
		}
	}
	if e.holds(first, last) {
		mark.Hit("producer-ahead-of-broker-memory")
		oldest := e.batch(0)
		return AppendInfo{
			BaseOffset: UndefinedOffset, LastOffset: oldest.lastOffset - int64(oldest.offsetDelta) - 1, LogAppendTime: record.NoTimestamp,
		}, ErrDuplicateSequence
	}
	if s.expired != nil && s.expired.id == somebody && last <= e.last().lastSequence && !record.InSequence(e.last().lastSequence, first) {
		return AppendInfo{}, fmt.Errorf("%w: producer %d epoch %d sends %d after %d", errCompactedAway, id, epoch, first, e.last().lastSequence)
	}
	if l := e.last(); !record.InSequence(l.lastSequence, first) {
		return AppendInfo{}, fmt.Errorf("%w: producer %d epoch %d sends %d after %d",
			ErrOutOfOrderSequence, id, epoch, first, l.lastSequence)
	}
	return AppendInfo{}, nil
}

// update notes an accepted batch, with its offsets assigned. If that aborts a transaction,
// it returns it.
func (s *producerState) update(h *head) *AbortedTxn {
	if h.producer < 0 {
		return nil
	}
	e := s.get(h.producer)
	if e == nil {
		e = s.put(producerEntry{id: h.producer, epoch: h.producerEpoch, coordinatorEpoch: -1, txnFirst: -1})
	}
	if h.producerEpoch != e.epoch {
		e.epoch, e.count, e.before = h.producerEpoch, 0, 0
	}
	e.lastTimestamp = h.timestamp
	if h.attributes.Control() {
		return s.endTransaction(e, h)
	}
	if h.attributes.Transactional() && e.txnFirst < 0 {
		e.txnFirst = h.base
		s.transactions.begin(h.base)
	}
	if h.sequence == record.EmptySequence {
		s.unremembered = max(s.unremembered, h.next())
		return nil
	}
	e.remember(producerBatch{
		lastOffset: h.last, timestamp: h.timestamp, lastSequence: h.lastSequence(), offsetDelta: h.offsetDelta,
	})
	return nil
}

// missed notes that batches were compacted away before this replica copied the log,
// and with them perhaps all that a producer had written.
func (s *producerState) missed() {
	if s.expired == nil {
		s.expired = &producerEntry{id: somebody, txnFirst: -1}
	}
}

// somebody is an id that no quorum lives to hand out.
const somebody = math.MaxInt64

// lastOffset is the highest offset that any producer's state depends on, -1 if none.
func (s *producerState) lastOffset() int64 {
	highest := s.unremembered - 1
	for i := range s.entries {
		if l := s.entries[i].last(); l != nil {
			highest = max(highest, l.lastOffset)
		}
	}
	return highest
}

// expire forgets producers that wrote nothing since the time (milliseconds),
// except those with an open transaction.
func (s *producerState) expire(before int64) {
	for i := 0; i < len(s.entries); {
		e := &s.entries[i]
		if e.lastTimestamp >= before || e.txnFirst >= 0 {
			i++
			continue
		}
		delete(s.index, e.id)
		gone := *e
		s.expired = &gone
		if n := len(s.entries) - 1; i < n {
			s.entries[i], s.ids[i] = s.entries[n], s.ids[n]
			s.index[s.ids[i]] = int32(i)
		}
		s.ids, s.entries = s.ids[:len(s.ids)-1], s.entries[:len(s.entries)-1]
	}
}
