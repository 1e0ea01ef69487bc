package linearizability

import (
	"fmt"

	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// Invoke says that a producer first sends a batch of count records (>= 1). Call it
// once per batch, not per attempt.
func (c *Checker) Invoke(name Partition, id BatchID, count int32, acksAll bool, event uint64) {
	c.tick++
	p := c.partition(name)
	p.invoked = true
	c.report.BatchesInvoked++
	if p.sample != nil {
		p.sample.Invoke(id, count, acksAll, event)
	}
	if count < 1 || c.pendingIndex.get(uint64(id)) >= 0 {
		panic(fmt.Sprintf("invoke of %s with %d records: empty or already in flight", id, count))
	}
	if c.pendingIndex.used >= c.config.PendingMax {
		c.report.inconclusive("more batches pending than pending_max")
		return
	}
	i := int32(len(c.pending))
	if free := len(c.pendingFree); free > 0 {
		i = c.pendingFree[free-1]
		c.pendingFree = c.pendingFree[:free-1]
	} else {
		c.pending = append(c.pending, pendingBatch{})
	}
	b := &c.pending[i]
	*b = pendingBatch{}
	b.id, b.floor, b.base, b.told, b.invoked, b.tick = id, p.floor, -1, -1, event, c.tick
	b.count, b.partition, b.acksAll = count, p.index, acksAll
	c.pendingIndex.put(uint64(id), i)
	if !p.asserted.NoDuplicates {
		c.noteSequence(id)
	}
}

// Acked says that a batch was acknowledged. base is the offset of its first
// record, or -1 when the answer carried none (acks=0, or a duplicate whose
// original offset is forgotten): then it must exist somewhere.
func (c *Checker) Acked(name Partition, id BatchID, base int64, event uint64) {
	c.tick++
	p := c.partition(name)
	if p.sample != nil {
		p.sample.Acked(id, base, event)
	}
	i := c.pendingIndex.get(uint64(id))
	if i < 0 {
		c.ackedSettled(p, id, base, event)
		return
	}
	b := &c.pending[i]
	if b.partition != p.index {
		c.found(phantom(p, id, base, event, "was acknowledged in a partition that it was not sent to"))
		return
	}
	if b.failed {
		c.found(Finding{Kind: FailedAppendPresent, Partition: p.name, Offset: base, Records: int64(b.count),
			First:  Witness{b.answered, id, base, "definitely failed"},
			Second: Witness{event, id, base, fmt.Sprintf("was acknowledged at %d", base)}})
		return
	}
	if !b.acked {
		c.report.Acked += int64(b.count)
	}
	if b.listed { // it is acknowledged again
		b.laterMin = p.laterMinOf(b)
	}
	b.acked, b.returned, b.answered, b.ackTick = true, true, event, c.tick
	switch {
	case b.acksAll && base >= 0:
		c.ackedAt(p, i, base, event)
	case b.base >= 0:
		c.markAcked(p, b.base)
		p.raise(b.base+int64(b.count), event)
		c.release(i)
	case b.acksAll && !b.listed:
		c.list(p, i)
	case !b.acksAll:
		// DeleteRecords or retention may have passed it while its response was in flight.
		b.told, b.expired = base, b.expired || mark.If(base >= 0 && base+int64(b.count) <= p.logStart, "deleted-before-its-ack")
	}
}

// AckedInVain says that a batch was acknowledged by a leader that had a successor
// by then whose log does not hold the place: it is lost, as what Truncated cuts
// off is, unless it is seen there after all.
func (c *Checker) AckedInVain(name Partition, id BatchID, base int64, cause Cause, event uint64) {
	i := c.pendingIndex.get(uint64(id))
	if i < 0 || c.pending[i].base >= 0 {
		c.Acked(name, id, -1, event) // another attempt has been seen
		return
	}
	c.tick++
	p := c.partition(name)
	if p.sample != nil {
		p.sample.Acked(id, base, event)
		if mark.If(c.pending[i].acksAll && !p.asserted.NoLostAcks, "committed-by-a-deposed-leader") {
			mark.If(base < p.sample.logStart, "acked-in-vain-below-the-log-start")
		}
		p.sample.lostFrom = min(p.sample.lostFrom, base) // the successor uses the offset again
	}
	b := &c.pending[i]
	if !b.acked {
		c.report.Acked += int64(b.count)
	}
	b.acked, b.returned, b.answered, b.told = true, true, event, base
	c.cutOff(p, i, cause, event)
}

// FilledBefore reports whether an offset had been acknowledged or read before a pending batch was first sent.
func (c *Checker) FilledBefore(id BatchID, offset int64) bool {
	i := c.pendingIndex.get(uint64(id))
	if i < 0 || offset < 0 {
		return false
	}
	b := &c.pending[i]
	return offset < c.partitions[b.partition].floorOf(b.floor, b.tick)
}

// SeenAt returns the base offset at which a reader has seen an attempt of a batch that still awaits its response; else -1.
func (c *Checker) SeenAt(id BatchID) int64 {
	if i := c.pendingIndex.get(uint64(id)); i >= 0 {
		return c.pending[i].base
	}
	return -1
}

// cutOff counts an acknowledged batch as lost whose place nobody has seen.
func (c *Checker) cutOff(p *partitionState, i int32, cause Cause, event uint64) {
	b := &c.pending[i]
	c.lost(p, b, event)
	c.report.LossByCause[cause] += int64(b.count)
	c.remember(b.id, cutBatch{partition: p.index, count: b.count, base: b.told, cause: cause, lost: true})
	b.told = -1
	delete(c.keyed, b.id)
	c.release(i)
}

const maxOffset = int64(1)<<62 - 1

// ackedAt places an acks=all batch where its acknowledgement says.
func (c *Checker) ackedAt(p *partitionState, i int32, base int64, event uint64) {
	b := &c.pending[i]
	switch {
	case b.base == base:
		c.markAcked(p, base)
	case b.base >= 0 && p.holds(b.id, base):
		c.markAcked(p, base) // its second place was seen, and counted, before
	case b.base >= 0:
		c.duplicated(p, b.id, base, b.count, event, fmt.Sprintf("was acknowledged at %d", base),
			Witness{b.invoked, b.id, b.base, fmt.Sprintf("was seen at %d", b.base)})
		c.place(p, &run{base: base, id: b.id, event: event, count: b.count, acked: true, dup: true})
	default:
		c.checkFloor(p, b, base, event, "was acknowledged at")
		b.base = base
		c.place(p, &run{base: base, id: b.id, event: event, count: b.count, acked: true})
	}
	p.raise(base+int64(b.count), event)
	c.release(i)
}

// ackedSettled handles an acknowledgement for a batch that is not pending.
func (c *Checker) ackedSettled(p *partitionState, id BatchID, base int64, event uint64) {
	if base < 0 {
		return // it was placed before, so it does exist
	}
	if p.holds(id, base) {
		c.markAcked(p, base)
		return
	}
	if first, count, ok := p.scan(id); ok {
		c.duplicated(p, id, base, count, event, fmt.Sprintf("was acknowledged at %d", base), first)
		return
	}
	c.found(phantom(p, id, base, event, fmt.Sprintf("was acknowledged at %d but is not in flight", base)))
}

// Failed says that a batch was certainly not appended, whatever its attempts.
func (c *Checker) Failed(name Partition, id BatchID, event uint64) {
	c.tick++
	p := c.partition(name)
	if p.sample != nil {
		p.sample.Failed(id, event)
	}
	i := c.pendingIndex.get(uint64(id))
	if i < 0 {
		return
	}
	delete(c.keyed, id)
	b := &c.pending[i]
	b.failed, b.returned, b.answered = true, true, event
	if b.base >= 0 {
		c.found(Finding{Kind: FailedAppendPresent, Partition: p.name, Offset: b.base, Records: int64(b.count),
			First:  Witness{b.invoked, id, b.base, fmt.Sprintf("was sent and was seen at %d", b.base)},
			Second: Witness{event, id, b.base, "definitely failed"}})
		c.release(i)
		return
	}
	if p.asserted.NoDuplicates {
		c.release(i)
	}
	// Otherwise the id must be remembered: a batch that is not pending and turns
	// up again would pass for a permitted duplicate.
}

// Unknown says that the producer gave up without knowing the outcome. The batch
// stays pending until somebody sees it. It is late if its producer is not
// idempotent: its bytes may be on their way still, and nothing keeps a leader from
// appending them behind batches that were sent after them.
func (c *Checker) Unknown(name Partition, id BatchID, late bool, event uint64) {
	c.tick++
	if p := c.partition(name); p.sample != nil {
		p.sample.Unknown(id, late, event)
	}
	if late {
		c.noteLate(id)
	}
	if i := c.pendingIndex.get(uint64(id)); i >= 0 {
		b := &c.pending[i]
		b.returned, b.answered = true, event
		if b.base >= 0 {
			c.release(i)
		}
	}
}

// lateMax bounds the batches that may land behind later ones.
const lateMax = 1 << 20

func (c *Checker) noteLate(id BatchID) {
	if len(c.late) >= lateMax {
		c.report.inconclusive("too many abandoned batches for the checker to track")
		return
	}
	if c.late == nil {
		c.late = map[BatchID]struct{}{}
	}
	c.late[id] = struct{}{}
}

func (c *Checker) lost(p *partitionState, b *pendingBatch, event uint64) {
	c.report.Lost += int64(b.count)
	p.lost += int64(b.count)
	c.noteHarm(Harm{Kind: LostAck, Partition: p.name, Offset: b.told, Records: int64(b.count), Batch: b.id, Event: event})
	if !b.acksAll || !p.asserted.NoLostAcks {
		c.report.PermittedLost += int64(b.count)
		return
	}
	c.found(Finding{Kind: LostAck, Partition: p.name, Offset: -1, Records: int64(b.count),
		First:  Witness{b.answered, b.id, -1, "was acknowledged"},
		Second: Witness{event, b.id, -1, "is not in the log"}})
}

// isPending tells whether a place in pending is taken.
func (c *Checker) isPending(i int) bool {
	return c.pendingIndex.get(uint64(c.pending[i].id)) == int32(i)
}

// isUnplaced tells whether a place in pending holds a batch that may stand where nobody knows.
func (c *Checker) isUnplaced(i int) bool {
	return c.isPending(i) && c.pending[i].base < 0 && !c.pending[i].failed
}

// release forgets a pending batch.
func (c *Checker) release(i int32) {
	b := &c.pending[i]
	if b.listed {
		c.unlist(b)
	}
	c.pendingIndex.remove(uint64(b.id))
	c.pendingFree = append(c.pendingFree, i)
}

func (p *partitionState) raise(end int64, event uint64) {
	if end > p.floor {
		p.floor, p.floorEvent = end, event
	}
}

// checkFloor is C3 for appends.
func (c *Checker) checkFloor(p *partitionState, b *pendingBatch, base int64, event uint64, action string) {
	if b.floor = p.floorOf(b.floor, b.tick); base < b.floor {
		c.found(Finding{Kind: StaleAppend, Partition: p.name, Offset: base, Records: int64(b.count),
			First:  Witness{b.invoked, b.id, base, fmt.Sprintf("was sent after all offsets below %d had been acknowledged or read", b.floor)},
			Second: Witness{event, b.id, base, fmt.Sprintf("%s %d", action, base)}})
	}
	c.noteLater(p, base, b.tick)
	if !b.listed {
		return
	}
	c.raiseLater(p, b, base+int64(b.count))
	if b.laterMin = p.laterMinOf(b); base+int64(b.count) > b.laterMin {
		c.found(Finding{Kind: StaleAppend, Partition: p.name, Offset: base, Records: int64(b.count),
			First:  Witness{b.answered, b.id, base, "was acknowledged"},
			Second: Witness{event, b.id, base, fmt.Sprintf("%s %d, above the position %d of an operation that began after the acknowledgement", action, base, b.laterMin)}})
	}
}

func phantom(p *partitionState, id BatchID, offset int64, event uint64, action string) Finding {
	return Finding{Kind: PhantomRecord, Partition: p.name, Offset: offset,
		First: Witness{event, id, offset, action}}
}

// noteSequence keeps the highest sequence sent by each producer; space 0.
func (c *Checker) noteSequence(id BatchID) {
	o := c.order(0, id.Producer())
	o.id = max(o.id, id)
}

func (c *Checker) order(space int32, producer uint32) *orderState {
	key := uint64(space)<<(64-sequenceBits) | uint64(producer)
	if i := c.orderIndex.get(key); i >= 0 {
		return &c.orders[i]
	}
	c.orderIndex.put(key, int32(len(c.orders)))
	c.orders = append(c.orders, orderState{})
	return &c.orders[len(c.orders)-1]
}
