package linearizability

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// LetterChecker holds share groups to their dead-letter queues (KIP-1191): there is a letter about each
// record that a member has rejected, or that was given to members as often as it may be, and about no other.
type LetterChecker struct {
	parts    []*letterPartition
	findings Findings
}

// letterPartition is what a group has given up in a partition.
type letterPartition struct {
	key      OffsetKey
	rejected intervals // by members, whether or not anybody has heard it
	due      intervals // a letter must be there
	letters  intervals
	waits    bool // for a queue that takes nothing
}

func (c *LetterChecker) of(key OffsetKey) *letterPartition {
	i := slices.IndexFunc(c.parts, func(p *letterPartition) bool { return p.key == key })
	if i < 0 {
		i = len(c.parts)
		c.parts = append(c.parts, &letterPartition{key: key})
	}
	return c.parts[i]
}

// Rejecting says that a member sends that it rejects the records of [from, to).
func (c *LetterChecker) Rejecting(key OffsetKey, from, to int64) { c.of(key).rejected.add(from, to) }

// Due says that the group has given up the records of [from, to), and that its leader knows it.
func (c *LetterChecker) Due(key OffsetKey, from, to int64) { c.of(key).due.add(from, to) }

// Waits says that the queue takes nothing at present: what is due may come later.
func (c *LetterChecker) Waits(key OffsetKey) { c.of(key).waits = true }

// Letter says that there is a letter about an offset. exhausted is whether it says that the record was given
// to members as often as it may be; event is when it was found.
func (c *LetterChecker) Letter(key OffsetKey, offset int64, exhausted bool, event uint64) {
	p := c.of(key)
	p.letters.add(offset, offset+1)
	if !exhausted && p.rejected.covered(offset, offset+1) == 0 && !p.rejected.overflow {
		c.findings.add(Finding{Kind: WrongLetter, Partition: key.Partition, Offset: offset, Records: 1,
			First: Witness{event, 0, offset, "is in the dead-letter queue as rejected, but no member rejected it"}})
	}
}

// Differs says that a letter holds another copy than the record is.
func (c *LetterChecker) Differs(key OffsetKey, offset int64, event uint64) {
	c.findings.add(Finding{Kind: WrongLetter, Partition: key.Partition, Offset: offset, Records: 1,
		First: Witness{event, 0, offset, "was copied to the dead-letter queue with a different key or value"}})
}

// Finish returns the findings, and why not everything could be decided. event is when the queues were read.
func (c *LetterChecker) Finish(event uint64) (findings Findings, inconclusive []string) {
	for _, p := range c.parts {
		if p.rejected.overflow || p.due.overflow || p.letters.overflow {
			inconclusive = append(inconclusive, "too many scattered dead-letter records for the checker to track")
			continue
		}
		for _, x := range p.due.list {
			if missing := x.to - x.from - p.letters.covered(x.from, x.to); missing > 0 && !mark.If(p.waits, "letters-that-wait") {
				c.findings.add(Finding{Kind: NoLetter, Partition: p.key.Partition, Offset: x.from, Records: missing,
					First: Witness{event, 0, x.from, fmt.Sprintf("of the records %d to %d, which the group rejected or failed to "+
						"process, %d are not in the dead-letter queue", x.from, x.to-1, missing)}})
			}
		}
	}
	return c.findings, inconclusive
}
