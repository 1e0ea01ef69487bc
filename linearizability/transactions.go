package linearizability

import (
	"fmt"
	"slices"
	"sort"

	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// TransactionChecker holds transactions to being seen as a whole or not at all. Its
// witnesses are of one kind: somebody saw that a transaction was committed (a read_committed
// reader was given a record of it, a commit marker stands behind one), or that it was
// aborted (such a reader was not given it, an abort marker stands there). Then
//   - T1 all witnesses of a transaction agree, in every partition and for every reader;
//   - T2 nobody sees a commit before its producer has asked for one;
//   - T3 they agree with what its producer was told, if it was;
//   - T4 in the end every record has a marker behind it, unless its producer is still at work.
//
// A producer that does not know the outcome is bound by T1 only. That committed records
// arrive in order, once and without a gap is what Checker says of every reader.
type TransactionChecker struct {
	naming
	producers  [][]transaction // by BatchID.Producer, in the order of their first batch
	count      int
	blind      bool // nothing is judged any more
	keeps      bool // which offsets were aborted
	partitions map[Partition]*unmarked
	order      []Partition
	report     TransactionReport
}

// TransactionReport is what the checker has to say at the end.
type TransactionReport struct {
	Committed, Aborted int64 // transactions, as far as anybody saw
	Findings           Findings
	Inconclusive       []string
}

// transactionsMax bounds the transactions that are remembered.
const transactionsMax = 1 << 20

// transaction is one producer's, from its first batch to that of the next one.
type transaction struct {
	first  BatchID
	asked  uint64 // event in which it was first to be committed; 0 is never
	told   uint64 // event in which its producer was told the outcome
	commit bool   // the outcome
	open   bool   // the run ends before it
	seen   [2]sighting
}

// The places of sightings.
const (
	sawAbort  = 0
	sawCommit = 1
)

// sighting is the first witness of an outcome; event 0 is none.
type sighting struct {
	event     uint64
	partition Partition
	batch     BatchID
	offset    int64
	reader    int32 // -1 is a marker
}

// unmarked are the batches of one partition that have no marker behind them yet.
type unmarked struct {
	producers []int64
	batches   [][]sighting // by producer, the first one of each transaction
	offsets   [][]interval // by producer, of all, if they are kept
	aborted   spans
	markers   spans
	end       int64 // raw records are known up to here
	closed    bool  // no marker can come
}

// NewTransactionChecker starts without any transaction.
func NewTransactionChecker() *TransactionChecker {
	return &TransactionChecker{partitions: map[Partition]*unmarked{}}
}

// Begun says that a producer begins a transaction. Its batches have this id or a higher
// one, and those of the transactions before it lower ones.
func (c *TransactionChecker) Begun(first BatchID) {
	if c.count == transactionsMax && !c.blind {
		c.blind = true
		c.report.Inconclusive = append(c.report.Inconclusive, "too many transactions for the checker to track")
	}
	if c.blind {
		return
	}
	producer := int(first.Producer())
	for producer >= len(c.producers) {
		c.producers = append(c.producers, nil)
	}
	list := &c.producers[producer]
	if n := len(*list); n > 0 && (*list)[n-1].first == first {
		(*list)[n-1] = transaction{first: first} // the one before has had no batch
		return
	}
	c.count++
	*list = append(*list, transaction{first: first})
}

// of returns the transaction of a batch; nil if it is of none.
func (c *TransactionChecker) of(id BatchID) *transaction {
	if int(id.Producer()) >= len(c.producers) {
		return nil
	}
	list := c.producers[id.Producer()]
	at := sort.Search(len(list), func(i int) bool { return list[i].first > id }) - 1
	if at < 0 {
		return nil
	}
	return &list[at]
}

// Open says that at the end of the run an application is still at work on the transaction
// that began with first.
func (c *TransactionChecker) Open(first BatchID) {
	if t := c.of(first); t != nil {
		t.open = true
	}
}

// CommitAsked says that the producer of the transaction that began with first asks for its
// commit, and may be obeyed from now on.
func (c *TransactionChecker) CommitAsked(first BatchID, event uint64) {
	if t := c.of(first); t != nil && t.asked == 0 {
		t.asked = event
	}
}

// Ended says that the producer was told that its transaction is committed, or aborted.
func (c *TransactionChecker) Ended(first BatchID, commit bool, event uint64) {
	t := c.of(first)
	if t == nil || c.blind {
		return
	}
	t.told, t.commit = event, commit
	if other := &t.seen[sightingOf(!commit)]; other.event != 0 {
		c.contradicted(t, other)
	}
}

func sightingOf(commit bool) int {
	if commit {
		return sawCommit
	}
	return sawAbort
}

// Given says that a read_committed reader was given records of a batch.
func (c *TransactionChecker) Given(reader int32, name Partition, id BatchID, offset int64, event uint64) {
	c.saw(sighting{event, name, id, offset, reader}, true)
}

// Withheld says that a read_committed reader was not given records of a batch, since their
// transaction has been aborted.
func (c *TransactionChecker) Withheld(reader int32, name Partition, id BatchID, offset int64, event uint64) {
	s := sighting{event, name, id, offset, reader}
	if c.of(id) == nil && !c.blind {
		c.report.Findings.add(Finding{Kind: LostTransaction, Partition: name, Offset: offset,
			First: Witness{event, id, offset, fmt.Sprintf("belongs to no transaction but %s", s.action(&c.naming, false))}})
		return
	}
	c.saw(s, false)
}

func (s *sighting) action(n *naming, commit bool) string {
	switch {
	case s.reader >= 0 && commit:
		return fmt.Sprintf("was delivered to %s at %d", n.readerName(s.reader), s.offset)
	case s.reader >= 0:
		return fmt.Sprintf("was hidden from %s at %d as aborted", n.readerName(s.reader), s.offset)
	case commit:
		return fmt.Sprintf("is followed by a commit marker at %d", s.offset)
	}
	return fmt.Sprintf("is followed by an abort marker at %d", s.offset)
}

func (s *sighting) witness(n *naming, commit bool) Witness {
	return Witness{s.event, s.batch, s.offset, s.action(n, commit)}
}

// saw is T1 to T3 for a new witness.
func (c *TransactionChecker) saw(s sighting, commit bool) {
	t := c.of(s.batch)
	if t == nil || c.blind {
		return
	}
	own, other := &t.seen[sightingOf(commit)], &t.seen[sightingOf(!commit)]
	if own.event != 0 {
		return // whatever there is to say of it has been said
	}
	*own = s
	switch {
	case other.event != 0:
		c.report.Findings.add(Finding{Kind: TornTransaction, Partition: s.partition, Offset: s.offset,
			First: other.witness(&c.naming, !commit), Second: s.witness(&c.naming, commit)})
	case commit && t.asked == 0:
		c.report.Findings.add(Finding{Kind: UncommittedRead, Partition: s.partition, Offset: s.offset,
			First: s.witness(&c.naming, commit), Second: Witness{0, t.first, s.offset, "began a transaction whose commit was never requested"}})
	case t.told != 0 && t.commit != commit:
		c.contradicted(t, own)
	}
}

// contradicted is T3.
func (c *TransactionChecker) contradicted(t *transaction, s *sighting) {
	kind, told := LostTransaction, "committed"
	if !t.commit {
		kind, told = UncommittedRead, "aborted"
	}
	c.report.Findings.add(Finding{Kind: kind, Partition: s.partition, Offset: s.offset,
		First: Witness{t.told, t.first, s.offset, "began a transaction that was reported to its producer as " + told}, Second: s.witness(&c.naming, !t.commit)})
}

// Stored says that somebody who reads everything, in order, has found records of a batch
// that a producer id has written in a transaction. What is read again counts once.
func (c *TransactionChecker) Stored(name Partition, producerID int64, id BatchID, offset int64, count int32, event uint64) {
	u := c.unmarkedOf(name)
	if offset < u.end {
		return
	}
	u.end = offset + int64(count)
	at := u.producer(producerID)
	if list := u.offsets[at]; len(list) > 0 && list[len(list)-1].to == offset {
		list[len(list)-1].to = u.end
	} else if c.keeps {
		u.offsets[at] = append(list, interval{offset, u.end})
	}
	for i := range u.batches[at] {
		if c.of(u.batches[at][i].batch) == c.of(id) {
			return
		}
	}
	u.batches[at] = append(u.batches[at], sighting{event, name, id, offset, -1})
}

func (c *TransactionChecker) unmarkedOf(name Partition) *unmarked {
	u := c.partitions[name]
	if u == nil {
		u = &unmarked{}
		c.partitions[name] = u
		c.order = append(c.order, name)
	}
	return u
}

func (u *unmarked) producer(id int64) int {
	for i, known := range u.producers {
		if known == id {
			return i
		}
	}
	u.producers, u.batches, u.offsets = append(u.producers, id), append(u.batches, nil), append(u.offsets, nil)
	return len(u.producers) - 1
}

// Marked says that the same reader has found a marker. It decides all that its producer id
// has written since the one before.
func (c *TransactionChecker) Marked(name Partition, m Marker, offset int64, event uint64) {
	u := c.unmarkedOf(name)
	if offset < u.end {
		return
	}
	u.end = offset + 1
	u.markers.add(interval{offset, u.end})
	at := u.producer(m.ProducerID)
	for _, s := range u.batches[at] {
		s.event, s.offset = event, offset
		c.saw(s, m.Commit)
	}
	for _, x := range u.offsets[at] {
		if !m.Commit {
			u.aborted.add(x)
		}
	}
	u.batches[at], u.offsets[at] = u.batches[at][:0], u.offsets[at][:0]
}

// KeepAborted is for those who ask for Aborted and Others. Call it first.
func (c *TransactionChecker) KeepAborted() { c.keeps = true }

// Aborted counts the records of [from, to) whose transactions have been aborted, as far as the same reader has
// come.
func (c *TransactionChecker) Aborted(name Partition, from, to int64) int64 {
	u := c.unmarkedOf(name)
	return u.aborted.below(to) - u.aborted.below(from)
}

// Markers counts those in [from, to), as far as the same reader has come.
func (c *TransactionChecker) Markers(name Partition, from, to int64) int64 {
	u := c.unmarkedOf(name)
	return u.markers.below(to) - u.markers.below(from)
}

// Others calls do for every stretch of [from, to) without such records.
func (c *TransactionChecker) Others(name Partition, from, to int64, do func(from, to int64)) {
	for _, x := range c.unmarkedOf(name).aborted {
		if x.to > from && x.from < to {
			if x.from > from {
				do(from, x.from)
			}
			from = x.to
		}
	}
	if from < to {
		do(from, to)
	}
}

// Truncated says that a partition's log was cut at an offset: what lies behind is read
// again, and may be others' records.
func (c *TransactionChecker) Truncated(name Partition, from int64) {
	u := c.unmarkedOf(name)
	u.end = min(u.end, from)
	for i := range u.batches {
		kept := u.batches[i][:0]
		for _, s := range u.batches[i] {
			if s.offset < from {
				kept = append(kept, s)
			}
		}
		u.batches[i] = kept
		u.offsets[i] = slices.DeleteFunc(u.offsets[i], func(x interval) bool { return x.from >= from })
		if n := len(u.offsets[i]); n > 0 {
			u.offsets[i][n-1].to = min(u.offsets[i][n-1].to, from)
		}
	}
	u.aborted.cut(from)
	u.markers.cut(from)
}

// Closed says that a partition takes no markers any more, since too few of its replicas are
// left: what is open there stays open.
func (c *TransactionChecker) Closed(name Partition) { c.unmarkedOf(name).closed = true }

// Finish is T4: the reader of everything has come to every end and all transactions must
// be over, unless the history is partial. Call it once.
func (c *TransactionChecker) Finish(partial bool) *TransactionReport {
	for _, name := range c.order {
		if c.blind || partial {
			break
		}
		if c.partitions[name].closed {
			mark.Hit("transaction-without-replicas")
			continue
		}
		for _, open := range c.partitions[name].batches {
			for _, s := range open {
				if t := c.of(s.batch); t != nil && t.open {
					continue
				}
				c.report.Findings.add(Finding{Kind: HangingTransaction, Partition: name, Offset: s.offset,
					First: Witness{s.event, s.batch, s.offset, fmt.Sprintf("is at %d, and no transaction marker follows it", s.offset)}})
			}
		}
	}
	for _, list := range c.producers {
		for i := range list {
			switch t := &list[i]; {
			case t.seen[sawCommit].event != 0:
				c.report.Committed++
			case t.seen[sawAbort].event != 0:
				c.report.Aborted++
			}
		}
	}
	return &c.report
}
