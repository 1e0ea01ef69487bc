package linearizability

import (
	"slices"
	"sort"
)

// unplaced keeps the real-time order of a partition's batches that were acknowledged without an offset. Such a batch must lie
// below every operation that began after its acknowledgement, and either of the two may get its position first.
//
// Each new position concerns many batches or operations. So it waits in a staircase, which is handed out when it has grown as
// long as the list of those that it concerns. That takes constant time for each position, and bounded memory.
type unplaced struct {
	batches []int32 // in Checker.pending
	// later has the positions of operations, by the tick of their invocation.
	later staircase
	// ends has the ends of batches that have been placed, by the tick of their acknowledgement.
	ends staircase
}

// staircase has positions that rise with their ticks. It leaves out each step that another one makes irrelevant.
type staircase []step

type step struct {
	tick     uint64
	position int64
}

// firstAfter is the index of the first step after a tick.
func (s staircase) firstAfter(tick uint64) int {
	return sort.Search(len(s), func(i int) bool { return s[i].tick > tick })
}

// lowestAfter is for a staircase that addLow has built.
func (s staircase) lowestAfter(tick uint64) int64 {
	if i := s.firstAfter(tick); i < len(s) {
		return s[i].position
	}
	return maxOffset
}

func (s *staircase) addLow(next step) {
	if s.lowestAfter(next.tick) > next.position {
		to := s.firstAfter(next.tick)
		from := sort.Search(to, func(i int) bool { return (*s)[i].position >= next.position })
		*s = slices.Replace(*s, from, to, next)
	}
}

// highestUpTo is for a staircase that addHigh has built.
func (s staircase) highestUpTo(tick uint64) int64 {
	if i := s.firstAfter(tick); i > 0 {
		return s[i-1].position
	}
	return 0
}

func (s *staircase) addHigh(next step) {
	if s.highestUpTo(next.tick) < next.position {
		from := s.firstAfter(next.tick)
		to := from + sort.Search(len(*s)-from, func(i int) bool { return (*s)[from+i].position > next.position })
		*s = slices.Replace(*s, from, to, next)
	}
}

// list adds a pending batch that has just been acknowledged.
func (c *Checker) list(p *partitionState, i int32) {
	b := &c.pending[i]
	b.listed, b.listedAt, b.laterMin = true, int32(len(p.unplaced.batches)), maxOffset
	p.unplaced.batches = append(p.unplaced.batches, i)
}

func (c *Checker) unlist(b *pendingBatch) {
	u := &c.partitions[b.partition].unplaced
	last := u.batches[len(u.batches)-1]
	u.batches[b.listedAt], c.pending[last].listedAt = last, b.listedAt
	u.batches = u.batches[:len(u.batches)-1]
}

// laterMinOf is the lowest position of an operation that began after the acknowledgement of a listed batch.
func (p *partitionState) laterMinOf(b *pendingBatch) int64 {
	return min(b.laterMin, p.unplaced.later.lowestAfter(b.ackTick))
}

// noteLater records the position of an operation for the listed batches.
func (c *Checker) noteLater(p *partitionState, position int64, invokedTick uint64) {
	u := &p.unplaced
	if len(u.batches) == 0 {
		return
	}
	if u.later.addLow(step{invokedTick, position}); len(u.later) > len(u.batches) {
		for _, i := range u.batches {
			c.pending[i].laterMin = p.laterMinOf(&c.pending[i])
		}
		u.later = u.later[:0]
	}
}

// floorOf is the floor of an operation in flight, had each acknowledgement before it told its place.
func (p *partitionState) floorOf(floor int64, invokedTick uint64) int64 {
	if len(p.unplaced.ends) == 0 {
		return floor
	}
	return max(floor, p.unplaced.ends.highestUpTo(invokedTick))
}

// raiseLater records the end of a listed batch for the operations that began after its acknowledgement.
func (c *Checker) raiseLater(p *partitionState, b *pendingBatch, end int64) {
	if p.unplaced.ends.addHigh(step{b.ackTick, end}); len(p.unplaced.ends) > len(c.pending)+len(p.readers) {
		c.handOutFloors(p)
	}
}

// handOutFloors gives each operation in flight its floorOf.
func (c *Checker) handOutFloors(p *partitionState) {
	if len(p.unplaced.ends) == 0 {
		return
	}
	for i := range c.pending {
		if b := &c.pending[i]; b.partition == p.index {
			b.floor = p.floorOf(b.floor, b.tick)
		}
	}
	for _, i := range p.readers {
		if r := &c.readers[i]; r.strictFloor >= 0 {
			r.strictFloor = p.floorOf(r.strictFloor, r.strictTick)
		}
	}
	p.unplaced.ends = nil
}
