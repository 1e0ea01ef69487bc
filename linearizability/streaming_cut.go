package linearizability

import (
	"fmt"
	"slices"
	"sort"

	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// What a log loses at its beginning, by retention or DeleteRecords, and at its end, to faults.

// deletedBlocksMax is how many blocks below the log start are kept for readers
// that were reading them when they were deleted.
const deletedBlocksMax = 1024

// deletedHolesMax is how many holes there may be before those below the log start are forgotten.
const deletedHolesMax = 2048

// LogStart says that the log start moved to offset for a reason.
func (c *Checker) LogStart(name Partition, offset int64, reason LogStartReason, event uint64) {
	c.tick++
	p := c.partition(name)
	if p.sample != nil {
		p.sample.LogStart(offset, reason, event)
	}
	switch {
	case offset < p.logStart:
		c.found(Finding{Kind: LogStartInvalid, Partition: p.name, Offset: offset,
			First:  Witness{0, 0, p.logStart, fmt.Sprintf("the log start was %d", p.logStart)},
			Second: Witness{event, 0, offset, fmt.Sprintf("it went back to %d", offset)}})
		return
	case reason == 0 && offset > p.logStart:
		c.found(Finding{Kind: LogStartInvalid, Partition: p.name, Offset: offset,
			First: Witness{event, 0, offset, fmt.Sprintf("the log start moved from %d to %d, which no retention setting or deletion explains", p.logStart, offset)}})
	}
	p.logStart, p.done = offset, offset
	for _, i := range p.readers {
		if r := &c.readers[i]; r.from >= 0 {
			p.done = min(p.done, r.position)
		}
	}
	c.expire(p, reason)
	if len(p.holes.list) > deletedHolesMax {
		p.holes.remove(0, offset)
		p.forgotten = offset
	}
	gone := sort.Search(len(p.blocks), func(i int) bool { return p.blocks[i].start > offset }) - 1
	if gone > 2*deletedBlocksMax {
		kept := copy(p.blocks, p.blocks[gone-deletedBlocksMax:])
		p.blocks = p.blocks[:kept]
	}
}

// expire notes what the log start has passed of acknowledged batches that nobody
// has seen: with acks below all their answer says where they stood, and unless
// that was cut off they have been deleted for the reason that was reported.
func (c *Checker) expire(p *partitionState, reason LogStartReason) {
	if reason == 0 {
		return
	}
	for i := range c.pending {
		b := &c.pending[i]
		if b.partition == p.index && b.acked && (b.told >= 0 && b.told+int64(b.count) <= p.logStart || reason == TopicDeletedReason) {
			b.expired = true
		}
	}
}

// Truncated says that the simulator lost committed records from offset onwards,
// for a cause that the configuration does not protect against. Acknowledged ones
// are counted by cause; where the claim was made they are a violation. Call it
// before anything above is written again.
func (c *Checker) Truncated(name Partition, from int64, cause Cause, event uint64) {
	c.tick++
	p := c.partition(name)
	for id, b := range c.cut {
		if b.back && b.partition == p.index && b.base+int64(b.count) > from {
			b.back = false
			c.cut[id] = b
		}
	}
	p.wasTruncated = true
	p.batches.drop()
	c.handOutFloors(p) // which are lowered below
	lostBefore := p.lost
	lost := c.cutHot(p, from, cause, event)
	if from < p.coldEnd {
		cold := c.cutCold(p, from)
		if cold > 0 {
			c.noteHarm(Harm{Kind: LostAck, Partition: p.name, Offset: from, Records: cold, Event: event})
		}
		lost += cold
	}
	c.report.Lost += lost
	p.lost += lost
	c.report.LossByCause[cause] += lost
	if !p.asserted.NoLostAcks {
		c.report.PermittedLost += lost
	} else if lost > 0 {
		c.found(Finding{Kind: LostAck, Partition: p.name, Offset: from, Records: lost,
			First:  Witness{p.floorEvent, 0, p.floor, fmt.Sprintf("all offsets below %d had been acknowledged or read", p.floor)},
			Second: Witness{event, 0, from, fmt.Sprintf("%d acknowledged records from %d on were lost", lost, from)}})
	}
	p.floor, p.watermarkMax = min(p.floor, from), min(p.watermarkMax, from)
	mark.If(from < p.logStart, "new-disk-below-the-log-start")
	p.logStart = min(p.logStart, from) // no log begins behind its end
	p.delivered.remove(from, maxOffset)
	if p.keys != nil {
		p.keys.cut(from)
	}
	p.openWatermark = slices.DeleteFunc(p.openWatermark, func(open interval) bool { return open.from >= from })
	for i := range c.pending {
		if b := &c.pending[i]; b.partition == p.index {
			b.floor = min(b.floor, from)
			if b.base >= from {
				b.base = -1 // a later attempt may append it again
			}
			if b.acked && b.told >= 0 && b.told+int64(b.count) > from && !b.expired && c.isPending(i) {
				c.cutOff(p, int32(i), cause, event)
			}
		}
	}
	for _, i := range p.readers {
		c.rewindReader(&c.readers[i], from)
	}
	switch {
	case p.sample == nil:
	case p.lost > lostBefore:
		p.sample.lose(from)
	default:
		p.sample.Truncated(from, event)
	}
}

func (c *Checker) rewindReader(r *readerState, from int64) {
	r.leaderEpoch = -1
	r.watermark, r.watermarkMax = min(r.watermark, from), min(r.watermarkMax, from)
	r.strictFloor = min(r.strictFloor, from)
	if r.position > from {
		former := max(r.former, r.position)
		r.start(from)
		r.former = former
		r.generation++
	}
}

// cutHot drops the runs from an offset on and counts the acknowledged records,
// except those that had been deleted before.
func (c *Checker) cutHot(p *partitionState, from int64, cause Cause, event uint64) int64 {
	var lost int64
	for p.hot.count > 0 {
		last := p.hot.at(p.hot.count - 1)
		if last.end() <= from {
			break
		}
		counts := last.acked && last.end() > p.logStart
		if counts {
			lost += int64(last.count)
			c.noteHarm(Harm{Kind: LostAck, Partition: p.name, Offset: last.base, Records: int64(last.count), Batch: last.id, Event: event})
		}
		c.vanish(p, last, event)
		if last.first == 0 && !last.dup {
			c.remember(last.id, cutBatch{partition: p.index, count: last.count, base: last.base, cause: cause, lost: counts})
		}
		p.hot.cutTo(p.hot.count - 1)
		c.hotRuns--
	}
	return lost
}

// cutCold drops blocks. The block that holds the offset cannot be split exactly.
func (c *Checker) cutCold(p *partitionState, from int64) int64 {
	var lost int64
	c.report.Unverified += p.coldEnd - from
	for len(p.blocks) > 0 {
		last := &p.blocks[len(p.blocks)-1]
		if last.start < from {
			last.broken = true
			break
		}
		if p.coldEnd > p.logStart {
			lost += int64(last.acked)
		}
		p.blocks = p.blocks[:len(p.blocks)-1]
	}
	p.holes.remove(from, maxOffset)
	p.coldEnd = from
	return lost
}

// cutBatch is a batch whose place was cut off.
type cutBatch struct {
	partition, count int32
	base             int64
	cause            Cause
	lost             bool // it was acknowledged and counts as lost
	back             bool // the present leader's log has its place again; see ReturnedBatch
	elsewhere        bool // another attempt of it has been seen
}

// cutMax bounds the cut batches that are remembered. One beyond them that comes
// back is reported as a phantom.
const cutMax = 1 << 16

// remember keeps a batch of which another attempt may survive: appended by a
// leader that died before it could say so, and sent again to the next one, whose
// log is then dropped by an unclean election of the first. The record is read at
// the place of the first attempt. Its acknowledged place is lost all the same, and
// so it counts as lost. It does not if it is read at its place: a replica that had
// it still has become leader again.
func (c *Checker) remember(id BatchID, b cutBatch) {
	if len(c.cut) >= cutMax {
		return
	}
	if c.cut == nil {
		c.cut = map[BatchID]cutBatch{}
	}
	c.cut[id] = b
}

// AnotherAttempt says that what is read next of a batch, at the place where it was
// acknowledged, is not what was acknowledged there: it was appended under another
// leader epoch. Two attempts may take one offset in two logs, and by its content
// nobody can tell them apart. The acknowledged one stays lost.
func (c *Checker) AnotherAttempt(name Partition, id BatchID) {
	if b, known := c.cut[id]; known && b.partition == c.partition(name).index {
		mark.Hit("another-attempt-at-its-offset")
		b.base = -1
		c.cut[id] = b
	}
}

// survives places a batch that was cut off and is seen, once. A second attempt is a duplicate,
// which may be the one that was acknowledged.
func (c *Checker) survives(p *partitionState, seen *run) bool {
	b, known := c.cut[seen.id]
	if !known || b.partition != p.index || seen.first < 0 || seen.first+seen.count > b.count {
		return false
	}
	whole := run{base: seen.base - int64(seen.first), id: seen.id, event: seen.event, count: b.count, read: true, dup: true}
	first := !b.elsewhere
	if b.elsewhere = true; whole.base == b.base && b.lost {
		whole.acked, b.lost = true, false
		c.notLost(p, seen.id, &b)
	}
	if c.cut[seen.id] = b; !first {
		return false
	}
	p.raise(whole.end(), seen.event)
	c.place(p, &whole)
	return true
}

// notLost takes back what was counted when a batch was cut off.
func (c *Checker) notLost(p *partitionState, id BatchID, b *cutBatch) {
	c.withdrawLoss(id)
	p.lost -= int64(b.count)
	c.report.Lost -= int64(b.count)
	c.report.LossByCause[b.cause] -= int64(b.count)
	if !p.asserted.NoLostAcks {
		c.report.PermittedLost -= int64(b.count)
	}
}

// ReturnedBatch says that the log of a new leader has a batch at the offset where it was acknowledged and then cut off.
// The batch still has to be seen there, unless retention or a cleaner may have deleted it before a reader came.
func (c *Checker) ReturnedBatch(name Partition, id BatchID, base int64) {
	if b, known := c.cut[id]; known && b.partition == c.partition(name).index && b.base == base {
		b.back = true
		c.cut[id] = b
	}
}

// finishReturned counts as expired what came back and was gone before it was seen.
func (c *Checker) finishReturned() {
	for id, b := range c.cut {
		p := c.partitions[b.partition]
		mark.If(b.lost && !b.back && p.keys != nil, "lost-where-compaction-would-explain-it")
		if b.lost && b.back && (p.keys != nil || b.base+int64(b.count) <= p.logStart) {
			c.notLost(p, id, &b)
			c.report.Expired += int64(b.count)
		}
	}
}
