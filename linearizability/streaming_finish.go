package linearizability

import (
	"fmt"
)

// Drained says that, after the last fault healed, a reader was reset to the log
// start and has read to end, which a strict read returned. Every partition that
// was written to needs one before Finish.
func (c *Checker) Drained(reader int32, name Partition, end int64, event uint64) {
	c.tick++
	p := c.partition(name)
	if p.sample != nil {
		p.sample.Drained(reader, end, event)
	}
	r := c.reader(p, reader)
	p.drained, p.drainEnd, p.drainEvent = true, end, event
	c.report.Compacted += r.passed
	if r.from < 0 && end == p.logStart {
		return // an empty log
	}
	if r.from < 0 || r.from > p.logStart {
		c.report.inconclusiveIn(p.name, c.config.name(p.name)+" could not be fully verified: the final read did not begin at its first offset")
	}
	if r.from >= 0 {
		c.closeSum(p, r)
		r.coldInSum = 0
	}
	if position := max(r.position, p.logStart); position != end {
		c.found(Finding{Kind: SkippedRecords, Partition: p.name, Offset: position, Records: max(1, end-position),
			First:  Witness{event, 0, end, fmt.Sprintf("the log ended at %d", end)},
			Second: Witness{r.event, 0, position, fmt.Sprintf("the final read ended at %d", position)}})
	}
}

// Finish closes the books: producer order in the hot window, holes, lost
// acknowledgements. Call it once; the checker is spent.
func (c *Checker) Finish() *Report {
	if c.finished {
		panic("finish called twice")
	}
	c.finished = true
	for i := range c.readers {
		r := &c.readers[i]
		if r.from >= 0 {
			c.closeSum(c.partitions[r.partition], r)
		}
	}
	c.findMayFill()
	for _, p := range c.partitions {
		c.finishOrder(p)
		if !p.invoked {
			continue
		}
		if p.drained || !p.mayFill {
			c.finishHoles(p)
		}
		if !p.drained {
			reason := fmt.Sprintf("%s could not be verified: the final read did not finish", c.config.name(p.name))
			c.report.inconclusiveIn(p.name, reason)
			c.report.Undrained = append(c.report.Undrained, reason)
			continue
		}
		if p.keys != nil {
			c.finishKeys(p)
		}
		c.finishLost(p)
	}
	c.finishReturned()
	c.finishPending()
	c.finishVanished()
	for _, p := range c.partitions {
		if p.lost > 0 {
			p.contradiction = LostAck // from which other contradictions follow
		}
		if p.invoked {
			c.report.Partitions = append(c.report.Partitions, PartitionLoss{
				Name: p.name, Lost: p.lost, Drained: p.drained, Unseen: p.unseen, Contradiction: p.contradiction,
			})
		}
	}
	c.report.conclude()
	return &c.report
}

// findMayFill marks the partitions in which a batch of which nobody knows the place yet may stand where
// nothing has been seen: in a history that ends early, before its answer or its reading.
func (c *Checker) findMayFill() {
	for i := range c.pending {
		if c.isUnplaced(i) {
			c.partitions[c.pending[i].partition].mayFill = true
		}
	}
}

// finishPending decides what was acknowledged and never seen.
func (c *Checker) finishPending() {
	deleted := map[int32]map[int64]bool{}
	for i := range c.pending {
		b := &c.pending[i]
		if b.acked && c.isUnplaced(i) && c.partitions[b.partition].drained {
			p := c.partitions[b.partition]
			if b.expired || b.acksAll && p.expiredGap >= int64(b.count) {
				c.report.Expired += int64(b.count) // retention may have taken it unseen
				continue
			}
			if c.mayBeShadowed(p, b, deleted) || c.shadowed(p, b) {
				c.report.Compacted += int64(b.count)
				p.unseen += int64(b.count)
				continue
			}
			c.lost(p, b, p.drainEvent)
		}
	}
}

// finishHoles is C2: every slot from the log start to the highest watermark.
func (c *Checker) finishHoles(p *partitionState) {
	var holes []interval
	hole := func(from, to int64) {
		p.expiredGap = max(p.expiredGap, min(to, p.logStart)-from)
		if from, to = max(from, p.logStart), min(to, p.watermarkMax); from < to {
			holes = append(holes, interval{from, to})
		}
	}
	for _, h := range p.holes.list {
		hole(h.from, h.to)
	}
	end := p.coldEnd
	for r := range p.hot.all {
		if r.base != end {
			hole(end, r.base)
		}
		end = r.end()
	}
	hole(end, max(end, p.watermarkMax, p.logStart))
	if p.keys != nil {
		holes = c.notCompacted(p, holes)
	}
	for _, h := range holes {
		c.found(Finding{Kind: HoleBelowHighWatermark, Partition: p.name, Offset: h.from, Records: h.to - h.from,
			First:  Witness{p.watermarkAt, 0, p.watermarkMax, fmt.Sprintf("the high watermark was %d", p.watermarkMax)},
			Second: Witness{0, 0, h.from, fmt.Sprintf("no producer wrote offsets %d to %d", h.from, h.to-1)}})
	}
}

// finishLost counts acknowledged slots that the drain did not deliver.
func (c *Checker) finishLost(p *partitionState) {
	var lost, first int64 = 0, -1
	note := func(offset, count int64) {
		if count > 0 && first < 0 {
			first = offset
		}
		if count > 0 {
			c.noteHarm(Harm{Kind: LostAck, Partition: p.name, Offset: offset, Records: count, Event: p.drainEvent})
		}
		lost += count
	}
	blocks, hot := p.blocks, p.hot.count
	if p.keys != nil {
		blocks, hot = nil, 0 // what is not delivered has been judged by its key
	}
	for i := range blocks {
		b := &p.blocks[i]
		end := p.coldEnd
		if i+1 < len(p.blocks) {
			end = p.blocks[i+1].start
		}
		from := max(b.start, p.logStart)
		if from >= end || b.acked == 0 {
			continue
		}
		missing := end - from - p.delivered.covered(from, end)
		if missing > 0 && missing < end-b.start && int64(b.acked) < end-b.start {
			c.report.Unverified += missing // some of these were acknowledged, unknown which
			continue
		}
		note(from, min(missing, int64(b.acked)))
	}
	if hot > 0 && p.hotIsDelivered() {
		hot = 0 // none of its runs can be lost
	}
	for i := range hot {
		r := p.hot.at(i)
		from := max(r.base, p.logStart)
		if !r.acked || from >= r.end() {
			continue
		}
		within := min(max(from, p.drainEnd), r.end())
		note(from, within-from-p.delivered.covered(from, within)+r.end()-within)
	}
	if lost == 0 && p.floor <= p.drainEnd {
		return
	}
	c.report.Lost += lost
	p.lost += lost
	if !p.asserted.NoLostAcks {
		c.report.PermittedLost += lost
	}
	if first < 0 {
		first = p.drainEnd
	}
	c.found(Finding{Kind: LostAck, Partition: p.name, Offset: first, Records: lost,
		First: Witness{p.floorEvent, 0, p.floor, fmt.Sprintf("all offsets below %d had been acknowledged or read", p.floor)},
		Second: Witness{p.drainEvent, 0, p.drainEnd,
			fmt.Sprintf("the log ended at %d and %d acknowledged records from %d on were not in it", p.drainEnd, lost, first)}})
}

func (c *Config) name(p Partition) string {
	if c.Name == nil {
		return p.String()
	}
	return c.Name(p)
}

// IsDrained reports whether a reader has read a partition to its end.
func (c *Checker) IsDrained(name Partition) bool { return c.partition(name).drained }

// hotIsDelivered reports whether the final read has passed the whole hot window, and every offset in it was delivered.
// The window must not be empty.
func (p *partitionState) hotIsDelivered() bool {
	from, to := max(p.hot.at(0).base, p.logStart), p.hot.at(p.hot.count-1).end()
	return from < to && to <= p.drainEnd && p.delivered.covered(from, to) == to-from
}

// finishOrder checks the order of each producer's batches in the hot window.
func (c *Checker) finishOrder(p *partitionState) {
	var order *orderState // of the session, valid until the next call of c.order
	var session uint32
	for r := range p.hot.all {
		if of := c.sessions.of(r.id); order == nil || of != session {
			order, session = c.order(2*p.index+1, of), of
		}
		c.checkOrder(r, p, order, 0)
	}
}
