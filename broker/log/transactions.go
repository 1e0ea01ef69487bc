package log

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// LastStableOffset bounds what read_committed consumers may see: the first offset of the
// oldest transaction that is open, or whose marker is not below the high watermark yet,
// and never more than the high watermark. It rises with that or, past an open transaction,
// with the log start; falls only when the log is truncated; and is the log start while the
// producers' state is being rebuilt.
func (l *Log) LastStableOffset() int64 {
	if l.state != usable {
		return l.start
	}
	t := &l.producers.transactions
	if len(t.open)+len(t.ended) == 0 {
		return l.highWatermark
	}
	return min(l.highWatermark, max(t.unstable(l.highWatermark), l.start))
}

// Ongoing says whether a producer, in that epoch, has a transaction open here, so that
// another batch of it needs no verification (KIP-890).
func (l *Log) Ongoing(producerID int64, epoch int16) bool {
	e := l.producers.get(producerID)
	return e != nil && e.txnFirst >= 0 && e.epoch == epoch
}

// KnowsProducer reports whether the log has any state of a producer, against which Append can check a sequence number.
func (l *Log) KnowsProducer(producerID int64) bool { return l.producers.get(producerID) != nil }

// Aborted appends the aborted transactions that may have records in [from, to), by the
// offset of their markers.
func (l *Log) Aborted(dst []AbortedTxn, from, to int64) []AbortedTxn {
	if len(l.segments) == 0 {
		return dst
	}
	if l.IsRemote(from) {
		return append(dst, l.abortedFromRemote(from, to)...)
	}
	for _, s := range l.segments[l.segmentAt(from):] {
		for _, t := range s.aborted.from(from) {
			if t.FirstOffset < to {
				dst = append(dst, t)
			}
			if t.LastStableOffset >= to {
				return dst // whatever ended later has begun later, too
			}
		}
	}
	return dst
}

// abortedFromRemote is Aborted for offsets that begin in the object store. It covers the segments that have just been read.
func (l *Log) abortedFromRemote(from, to int64) (aborted []AbortedTxn) {
	if local := l.segments[0].base; to > local {
		aborted = l.Aborted(nil, local, to)
	}
	for _, at := range l.remote.spansFrom(from) {
		if at.from >= to {
			break
		}
		if s := l.findOpenRemote(&at); s != nil {
			aborted = append(aborted, lists.Filter(s.aborted.from(from), func(t AbortedTxn) bool { return t.FirstOffset < to })...)
		}
	}
	slices.SortStableFunc(aborted, func(a, b AbortedTxn) int { return cmp.Compare(a.LastOffset, b.LastOffset) })
	return slices.Compact(aborted)
}

// transactions are those of a log that bound its last stable offset.
type transactions struct {
	open  []int64            // first offsets, rising; each is in its producer's entry, too
	ended []endedTransaction // by their markers' offsets; those below the high watermark may be missing
}

// endedTransaction is one whose marker may still be lost with this replica.
type endedTransaction struct{ producer, first, marker int64 }

func (t *transactions) begin(first int64) {
	i, _ := slices.BinarySearch(t.open, first)
	t.open = slices.Insert(t.open, i, first)
}

// end closes a transaction, and returns the first offset that others have open then, or
// the one behind the marker: Kafka's last stable offset of an aborted transaction, which
// knows of no high watermark, so that all replicas have the same.
func (t *transactions) end(e endedTransaction) (stable int64) {
	if i, open := slices.BinarySearch(t.open, e.first); open {
		t.open = slices.Delete(t.open, i, i+1)
	}
	t.ended = append(t.ended, e)
	if len(t.open) > 0 {
		return t.open[0]
	}
	return e.marker + 1
}

// replicated forgets the transactions whose markers are below the high watermark.
func (t *transactions) replicated(mark int64) {
	t.ended = slices.DeleteFunc(t.ended, func(e endedTransaction) bool { return e.marker < mark })
}

// unstable is where the oldest transaction begins that has no marker below the high
// watermark; math.MaxInt64 without one.
func (t *transactions) unstable(mark int64) int64 {
	first := int64(math.MaxInt64)
	if len(t.open) > 0 {
		first = t.open[0]
	}
	for _, e := range t.ended {
		if e.marker >= mark {
			first = min(first, e.first)
		}
	}
	return first
}

// checkMarker says whether a leader may append a marker. e is nil for a producer that the
// log does not know; that is fine, as is a transaction which is not open here: the
// coordinator tries again when it has lost an answer (KAFKA-19999).
func (e *producerEntry) checkMarker(h *head) error {
	switch {
	case e == nil:
		return nil
	case h.producerEpoch < e.epoch:
		return fmt.Errorf("%w: marker of producer %d has epoch %d, log has %d", ErrInvalidProducerEpoch, h.producer, h.producerEpoch, e.epoch)
	case h.coordinatorEpoch < e.coordinatorEpoch:
		return fmt.Errorf("%w: marker of producer %d is of epoch %d, log has %d", ErrCoordinatorFenced, h.producer, h.coordinatorEpoch, e.coordinatorEpoch)
	}
	return nil
}

// endTransaction notes a marker, and returns the transaction if it aborts one. One that
// compaction has emptied ends nothing: no record of its transaction was left.
func (s *producerState) endTransaction(e *producerEntry, h *head) *AbortedTxn {
	s.unremembered = max(s.unremembered, h.next())
	if h.marker == noMarker {
		return nil
	}
	e.coordinatorEpoch = h.coordinatorEpoch
	if e.txnFirst < 0 {
		return nil
	}
	first := e.txnFirst
	e.txnFirst = -1
	stable := s.transactions.end(endedTransaction{e.id, first, h.last})
	if h.marker != record.ControlAbort {
		return nil
	}
	return &AbortedTxn{ProducerID: e.id, FirstOffset: first, LastOffset: h.last, LastStableOffset: stable}
}
