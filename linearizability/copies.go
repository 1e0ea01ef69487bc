package linearizability

import (
	"fmt"

	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// Copy says that consecutive records of a batch are copies of those at consecutive offsets.
type Copy struct {
	From   Partition
	Offset int64
	Count  int32
}

// CopyChecker holds groups that read, process and write to exactly once: of each record that
// a group was to read up to where it stands there is one copy, committed, and no other.
type CopyChecker struct {
	transactions *TransactionChecker // knows which batches are committed
	batches      []copiedBatch       // in the order of their sending
	index        map[BatchID]int
	groups       []copyingGroup
	findings     Findings
	blind        bool
}

// copiedMax bounds the batches of copies that are remembered.
const copiedMax = 1 << 20

type copiedBatch struct {
	id     BatchID
	group  int32
	stored bool // somebody has found it in the log
	// compactable is set if compaction may remove the batch before any reader has seen how its transaction ended.
	compactable bool
	copies      []Copy
}

// copyingGroup is what one group has done with one partition.
type copyingGroup struct {
	group int32
	from  Partition
	done  intervals // copied, or passed over
}

// NewCopyChecker asks the other checker how transactions have ended.
func NewCopyChecker(transactions *TransactionChecker) *CopyChecker {
	return &CopyChecker{transactions: transactions, index: map[BatchID]int{}}
}

// Sent says that a group sends a batch of copies.
func (c *CopyChecker) Sent(group int32, id BatchID, copies []Copy) {
	if len(c.batches) == copiedMax {
		c.blind = true
		return
	}
	c.index[id] = len(c.batches)
	c.batches = append(c.batches, copiedBatch{id: id, group: group, copies: append([]Copy(nil), copies...)})
}

// Stored says that somebody who reads everything has found a batch.
func (c *CopyChecker) Stored(id BatchID) {
	if i, known := c.index[id]; known {
		c.batches[i].stored = true
	}
}

// AckedInCompacted says that a compacted topic has acknowledged a batch, which the final read may therefore never find.
func (c *CopyChecker) AckedInCompacted(id BatchID) {
	if i, known := c.index[id]; known {
		c.batches[i].stored, c.batches[i].compactable = true, true
	}
}

func (c *CopyChecker) of(group int32, from Partition) *copyingGroup {
	for i := range c.groups {
		if c.groups[i].group == group && c.groups[i].from == from {
			return &c.groups[i]
		}
	}
	c.groups = append(c.groups, copyingGroup{group: group, from: from})
	return &c.groups[len(c.groups)-1]
}

// Passed says that a group is not given the records of [offset, to), or that there are none.
func (c *CopyChecker) Passed(group int32, from Partition, offset, to int64) {
	c.of(group, from).done.add(offset, to)
}

// Settle counts the copies that are committed. Call it once, before Stands.
func (c *CopyChecker) Settle(event uint64) {
	if c.transactions.blind {
		c.blind = true // which copies count nobody knows
		return
	}
	var doubtful []*copiedBatch
	for i := range c.batches {
		b := &c.batches[i]
		committed, known := c.outcomeOf(b)
		if !known {
			doubtful = append(doubtful, b)
		}
		if !committed {
			continue
		}
		for _, x := range b.copies {
			if again := int64(x.Count) - c.of(b.group, x.From).done.add(x.Offset, x.Offset+int64(x.Count)); again > 0 {
				c.findings.add(Finding{Kind: CopiedTwice, Partition: x.From, Offset: x.Offset, Records: again,
					First: Witness{event, b.id, x.Offset, fmt.Sprintf("is committed and holds copies of %d to %d, of which %d are also committed elsewhere", x.Offset, x.Offset+int64(x.Count)-1, again)}})
			}
		}
	}
	for _, b := range doubtful { // its copies prove neither a gap nor a duplicate
		for _, x := range b.copies {
			c.Passed(b.group, x.From, x.Offset, x.Offset+int64(x.Count))
		}
	}
}

// outcomeOf reports whether a batch is committed. Readers decide that. Only for a transaction of which compaction has left
// nothing to read does the response to its producer decide.
func (c *CopyChecker) outcomeOf(b *copiedBatch) (committed, known bool) {
	switch t := c.transactions.of(b.id); {
	case !b.stored || t == nil:
		return false, true
	case t.seen[sawCommit].event != 0:
		return true, true
	case !b.compactable || t.seen[sawAbort].event != 0 || t.asked == 0:
		return false, true
	default:
		mark.Hit("copy-that-was-compacted")
		return t.commit, t.told != 0
	}
}

// Stands says that a group has read a partition from start up to end, and ended its
// transactions.
func (c *CopyChecker) Stands(group int32, from Partition, start, end int64, event uint64) {
	g := c.of(group, from)
	if missing := end - start - g.done.covered(start, end); missing > 0 && !c.blind && !g.done.overflow {
		at := start
		for _, x := range g.done.list {
			if x.from <= at {
				at = max(at, x.to)
			}
		}
		c.findings.add(Finding{Kind: NotCopied, Partition: from, Offset: at, Records: missing,
			First: Witness{event, 0, at, fmt.Sprintf("the group is at offset %d, but no copy of %d is committed", end, at)}})
	}
}

// Finish returns the findings, and why not everything could be decided.
func (c *CopyChecker) Finish() (findings Findings, inconclusive []string) {
	if c.blind {
		inconclusive = append(inconclusive, "too many batches of copies for the checker to track")
	}
	for i := range c.groups {
		if c.groups[i].done.overflow {
			return c.findings, append(inconclusive, "too many gaps between copies for the checker to track")
		}
	}
	return c.findings, inconclusive
}
