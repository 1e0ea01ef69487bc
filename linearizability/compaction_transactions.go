package linearizability

import "slices"

// In a compacted partition a transactional record becomes the newest of its key when its transaction commits. Until
// then it replaces nothing, because the cleaner stops at the last stable offset. The cleaner may remove an aborted
// record at any time, and a marker once its records are gone (KIP-534).

// outcome is what is known about the transaction of a batch.
type outcome uint8

const (
	isCommitted outcome = iota // or the batch belongs to no transaction
	isAborted
	isOpen  // its producer has not requested the commit
	inDoubt // it has, and no client has seen the result
)

// outcomeOf returns what the producer and all readers have seen of a batch's transaction. A nil checker knows none.
func (c *TransactionChecker) outcomeOf(id BatchID) outcome {
	if c == nil {
		return isCommitted
	}
	switch t := c.of(id); {
	case t == nil:
		return isCommitted
	case t.seen[sawCommit].event != 0, t.told != 0 && t.commit:
		return isCommitted
	case t.seen[sawAbort].event != 0, t.told != 0:
		return isAborted
	case t.asked != 0:
		return inDoubt
	}
	return isOpen
}

// Compacted says that the reader of everything has moved over offsets that compaction or retention has emptied. They may have
// held the markers of the records before them, so the next marker says nothing about those.
func (c *TransactionChecker) Compacted(name Partition) {
	u := c.unmarkedOf(name)
	for i := range u.batches {
		u.batches[i], u.offsets[i] = u.batches[i][:0], u.offsets[i][:0]
	}
}

// FollowTransactions makes the checker ask another one for the outcome of transactions in compacted partitions.
func (c *Checker) FollowTransactions(t *TransactionChecker) { c.transactions = t }

// ReadCompactedMarker is ReadMarker for a compacted partition.
func (c *Checker) ReadCompactedMarker(reader int32, name Partition, offset int64, m Marker, seen Seen, event uint64) {
	c.seen = seen
	c.placeCommitted(c.partition(name))
	c.readMarker(reader, name, offset, m, event)
}

// placeCommitted places the waiting records whose transactions have committed, and drops the aborted ones.
func (c *Checker) placeCommitted(p *partitionState) {
	k := p.keys
	waiting := k.undecided[:0]
	for _, batch := range k.undecided {
		switch c.transactions.outcomeOf(batch[0].id) {
		case isCommitted:
			for _, at := range batch {
				c.placeKey(p, at)
			}
		case isOpen, inDoubt:
			waiting = append(waiting, batch)
		case isAborted:
		}
	}
	clear(k.undecided[len(waiting):])
	k.undecided = waiting
}

// mayHaveCommitted reports whether a record whose transaction is in doubt explains why another one was missing.
func (c *Checker) mayHaveCommitted(p *partitionState, s *suspicion) bool {
	if c.transactions != nil && c.transactions.blind {
		return true // and the run is inconclusive
	}
	return slices.ContainsFunc(p.keys.undecided, func(batch []placed) bool {
		return c.transactions.outcomeOf(batch[0].id) != isOpen && c.transactions.outcomeOf(batch[0].id) != isAborted &&
			slices.ContainsFunc(batch, func(at placed) bool { return s.explainedBy(&at) })
	})
}

// markersIn counts the markers of [from, to) that a reader saw before compaction removed them.
func (c *Checker) markersIn(p *partitionState, from, to int64) int64 {
	if c.transactions == nil || !p.keys.rules.Transactions {
		return 0
	}
	return c.transactions.Markers(p.name, from, to)
}
