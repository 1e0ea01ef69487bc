package history

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

// transactions counts transactions by how their producers saw them end.
type transactions struct {
	producers []transactor // by producer number
	ended     reports.Transactions
	epochs    map[int64]int16 // the highest of each producer id
	reissued  map[Grant]bool  // by a coordinator that had forgotten them
}

func newTransactions() transactions {
	return transactions{epochs: map[int64]int16{}, reissued: map[Grant]bool{}}
}

// Grant is a producer id and epoch from a transaction coordinator.
type Grant struct {
	ID    int64
	Epoch int16
}

// transactor is a transactional producer.
type transactor struct {
	lastEvent  uint64
	begun      clock.Instant // the open transaction
	deadline   clock.Instant // of the open transaction, by transaction.timeout.ms
	open       bool          // as far as the producer knows
	committing bool          // it has requested the commit
	acked      int64         // records of the open transaction
}

func (t *transactions) of(producer int32) *transactor {
	for int(producer) >= len(t.producers) {
		t.producers = append(t.producers, transactor{})
	}
	return &t.producers[producer]
}

func (t *transactions) acked(b *Batch) {
	if int(b.Producer) < len(t.producers) {
		t.producers[b.Producer].acked += int64(b.Count)
	}
}

// notCommitted ends a producer's open transaction, if it has one, without a confirmed commit. The producer or its
// coordinator has aborted it, unless the commit was requested: then the outcome is unknown.
func (t *transactions) notCommitted(p *transactor, timedOut bool) {
	switch {
	case !p.open:
	case p.committing:
		t.ended.Unknown++
	default:
		t.ended.Aborted++
		t.ended.AbortedRecords += p.acked
		if timedOut {
			t.ended.TimedOut++
		}
	}
	p.open = false
}

// endAbandoned ends a transaction that a killed producer has left open. Unless a new process took over in time, the
// coordinator has aborted it at its deadline.
func (h *History) endAbandoned(p *transactor) {
	if p.open && !p.committing {
		h.Counts.AbortedUnwillingly += p.acked
	}
	h.transactions.notCommitted(p, h.Now() > p.deadline)
}

func (h *History) closeTransactions() {
	for i := range h.transactions.producers {
		h.endAbandoned(&h.transactions.producers[i])
	}
}

// TransactionTimeout is a producer's transaction.timeout.ms.
func (h *History) TransactionTimeout(producer int32) time.Duration {
	if entry := h.ProducerEntry(producer); entry != nil {
		return time.Duration(entry.Settings.TransactionTimeoutMillis) * time.Millisecond
	}
	copier := h.Readers[int(producer)-len(h.Producers)].Consumer
	return time.Duration(copier.CopyProducer().TransactionTimeoutMillis) * time.Millisecond
}

// ProducerEntry is a producer's entry in the workload; nil for that of a consumer that copies.
func (h *History) ProducerEntry(producer int32) *spec.Producer {
	for i := range h.Plan.Workload.Producers {
		p := &h.Plan.Workload.Producers[i]
		if producer -= int32(h.Plan.MostClients(p.Name, p.Count)); producer < 0 {
			return p
		}
	}
	return nil
}

// Transactions counts the transactions that have ended.
func (h *History) Transactions() reports.Transactions { return h.transactions.ended }

// EpochGranted records that a producer got a new id or epoch since its last transaction.
func (h *History) EpochGranted(producer int32, g Grant) {
	t := &h.transactions
	last, known := t.epochs[g.ID]
	if !h.CoordinatorsMayForget() {
		h.Checkers.ProducerIDs.Granted(producer, g.ID, g.Epoch, t.of(producer).lastEvent, h.Event())
	} else if known && g.Epoch <= last {
		t.reissued[g] = true
		mark.If(g.Epoch == last, "epoch-of-a-forgotten-transaction")
		mark.Hit("epochs-that-were-forgotten")
	}
	t.epochs[g.ID] = max(last, g.Epoch)
}

// Reissued reports whether a coordinator that had lost its state has granted an epoch twice. A broker may take
// batches of that epoch for duplicates of older ones.
func (h *History) Reissued(g Grant) bool {
	return len(h.transactions.reissued) > 0 && h.transactions.reissued[g]
}

// AnyReissued reports whether that happened to any epoch.
func (h *History) AnyReissued() bool { return len(h.transactions.reissued) > 0 }

// Transaction names a transaction by its producer and a lower bound of its batch ids.
type Transaction struct {
	Producer int32
	First    lin.BatchID
	Overdue  bool // it has been open for longer than transaction.timeout.ms
	Failed   bool // an error has ended it, and not the application's own choice
}

// TransactionBegun records the start of a transaction.
func (h *History) TransactionBegun(t Transaction) {
	p := h.transactions.of(t.Producer)
	h.Checkers.Transactions.Begun(t.First)
	h.endAbandoned(p)
	*p = transactor{open: true, begun: h.Now(), lastEvent: h.Event(), deadline: h.Now().Add(h.TransactionTimeout(t.Producer))}
}

// TransactionEnding records that a producer is about to request the commit or the abort.
func (h *History) TransactionEnding(t Transaction, commit bool) {
	p := h.transactions.of(t.Producer)
	if p.lastEvent = h.Event(); commit {
		h.Checkers.Transactions.CommitAsked(t.First, p.lastEvent)
		p.committing = true
	}
}

// TransactionEnded records that a producer knows the outcome of its transaction.
func (h *History) TransactionEnded(t Transaction, committed bool) {
	p := h.transactions.of(t.Producer)
	h.Checkers.Transactions.Ended(t.First, committed, h.Event())
	if p.committing = false; committed {
		p.open = false
		h.transactions.ended.Committed++
	}
	if committed && !h.cutShort(t.Producer) {
		progress := h.Producer(t.Producer)
		progress.CommittedAt = h.Now()
		progress.Aborting = Streak{}
	}
	h.leaveTransaction(t)
}

// cutShort reports whether a producer's transaction has kept within its timeout only because the load has ended. Such
// a commit does not show that the producer works.
func (h *History) cutShort(producer int32) bool {
	entry := h.ProducerEntry(producer)
	return entry != nil && entry.Transaction.Every > h.TransactionTimeout(producer) &&
		h.Now().Sub(h.transactions.of(producer).begun) < entry.Transaction.Every
}

// TransactionGivenUp records that a producer leaves its transaction to the coordinator.
func (h *History) TransactionGivenUp(t Transaction) {
	t.Failed = true
	h.leaveTransaction(t)
}

func (h *History) leaveTransaction(t Transaction) {
	p := h.transactions.of(t.Producer)
	if p.open && t.Failed {
		progress := h.Producer(t.Producer)
		progress.Aborting.add(Due{At: p.begun, Count: 1}, h.Now())
		progress.TimedOut = t.Overdue
		if !p.committing {
			h.Counts.AbortedUnwillingly += p.acked
		}
	}
	h.transactions.notCommitted(p, t.Overdue)
	p.lastEvent = h.Event()
}

// checkTransaction gives transactional records to the checker, if the final read or a read_committed consumer has
// received them.
func (h *History) checkTransaction(d *Delivery) {
	switch {
	case d.ProducerID < 0:
	case d.FinalRead:
		h.Checkers.Transactions.Stored(d.Partition, d.ProducerID, d.Batch, d.Offset, d.Count, h.Event())
		h.Checkers.Copies.Stored(d.Batch)
	case h.GroupOf(d.Reader) != nil && h.Readers[d.Reader].readsCommitted():
		h.Checkers.Transactions.Given(d.Reader, d.Partition, d.Batch, d.Offset, h.Event())
	}
}

// Withheld records that a read_committed consumer has dropped records of an aborted transaction.
func (h *History) Withheld(d *Delivery) {
	if h.check(d) {
		h.Checkers.Transactions.Withheld(d.Reader, d.Partition, d.Batch, d.Offset, h.Event())
		h.Passed(d.Reader, d.Partition, Offsets{d.Offset, d.end()})
	}
}

// Marker is the end of a transaction in a partition, as a reader has fetched it.
type Marker struct {
	lin.Marker
	Reader    int32
	Partition lin.Partition
	Offset    int64
	Fetched   clock.Instant
	Seen      lin.Seen // as in Delivery
	FinalRead bool
}

// MarkerRead records a transaction marker.
func (h *History) MarkerRead(m Marker) {
	p := h.Partition(m.Partition)
	if p.truncatedSince(m.Fetched, m.Offset+1) {
		h.passLost(m.Reader, m.Partition, m.Offset+1)
		return
	}
	switch t := &h.Topics[m.Partition.Topic]; {
	case !t.Compacted:
		h.Checkers.Log.Current().ReadMarker(m.Reader, m.Partition, m.Offset, m.Marker, h.Event())
	case m.Seen != lin.Seen{} && h.Plan.Transactional(t.Name): // not a record of the user's program
		if m.FinalRead {
			h.finalReadAt(m.Partition, Offsets{m.Offset, m.Offset + 1})
		}
		h.Checkers.Log.Current().ReadCompactedMarker(m.Reader, m.Partition, m.Offset, m.Marker, m.Seen, h.Event())
	}
	p.SeenEnd, p.markers = max(p.SeenEnd, m.Offset+1), true
	if m.FinalRead {
		h.Checkers.Transactions.Marked(m.Partition, m.Marker, m.Offset, h.Event())
	}
	h.pass(m.Reader, m.Partition, Offsets{m.Offset, m.Offset + 1}, marker)
}

// CheckCopies checks that each group that copies has one committed copy of every record below its committed offsets.
// It returns false if it cannot tell, because records were deleted that the final read may not have seen, or compacted
// away before the group came to them.
func (h *History) CheckCopies() (checked bool) {
	h.Checkers.Copies.Settle(h.Event())
	if slices.ContainsFunc(h.Topics, func(t Topic) bool {
		return slices.ContainsFunc(t.Partitions, func(p Partition) bool { return p.LogStart > 0 })
	}) {
		return false
	}
	checked = true
	for _, g := range h.Groups {
		if !g.Copies {
			continue
		}
		for p := range h.PartitionsOf(g) {
			if h.Topics[p.Topic].Compacted {
				checked = false
			} else if end := h.Committed(g.Key(p)); end > 0 {
				h.Checkers.Copies.Stands(g.Number, p, 0, end, h.Event())
			}
		}
	}
	return checked
}
