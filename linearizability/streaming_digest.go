package linearizability

import (
	"fmt"
	"sort"
)

// accumulate adds seen records to their reader's digest and moves its position.
// The digest is kept for hot reads too, so that a reader which falls behind in
// the middle of a block still covers that block from its start.
func (c *Checker) accumulate(p *partitionState, r *readerState, seen *run) {
	if p.keys != nil {
		r.position, r.event = seen.end(), seen.event
		return
	}
	zero := seen.base - int64(seen.first)
	for at, end := seen.base, seen.end(); at < end; {
		stop := min(end, r.blockEnd)
		r.sum.add(seen.id, zero, int32(at-zero), int32(stop-at))
		at = stop
		r.position = at
		if at == r.blockEnd {
			c.closeSum(p, r)
			r.sumFrom, r.sum, r.coldInSum = at, digest{}, 0
			r.blockEnd = at + blockOffsets
		}
	}
	r.event = seen.event
}

// closeSum compares what a reader saw with what was first seen in the same slots.
// Slots that were hot when read have been compared exactly and need no digest.
func (c *Checker) closeSum(p *partitionState, r *readerState) {
	if r.coldInSum == 0 {
		return
	}
	known, ok := p.sum(r.sumFrom, r.position)
	if !ok {
		c.report.Unverified += r.coldInSum
		return
	}
	if known != r.sum {
		c.found(Finding{Kind: DigestMismatch, Partition: p.name, Offset: r.sumFrom, Records: r.position - r.sumFrom,
			First: Witness{0, 0, r.sumFrom, fmt.Sprintf("the records %d to %d had different contents when first read", r.sumFrom, r.position-1)},
			Second: Witness{r.event, 0, r.position - 1,
				fmt.Sprintf("%s received different records up to %d", c.readerName(r.reader), r.position-1)}})
	}
}

// sum adds the digests of [from, to). It can do so only between boundaries of
// blocks, or up to an end within the hot window.
func (p *partitionState) sum(from, to int64) (digest, bool) {
	var total digest
	first := sort.Search(len(p.blocks), func(i int) bool { return p.blocks[i].start >= from })
	if from < p.coldEnd && (first == len(p.blocks) || p.blocks[first].start != from) {
		return total, false
	}
	for i := first; i < len(p.blocks) && p.blocks[i].start < to; i++ {
		end := p.coldEnd
		if i+1 < len(p.blocks) {
			end = p.blocks[i+1].start
		}
		if end > to || p.blocks[i].broken {
			return total, false
		}
		total.batches += p.blocks[i].sum.batches
		total.indexes += p.blocks[i].sum.indexes
	}
	for i := max(0, p.hot.find(from)); i < p.hot.count && p.hot.at(i).base < to; i++ {
		r := p.hot.at(i)
		low, high := max(from, r.base), min(to, r.end())
		if low < high {
			zero := r.base - int64(r.first)
			total.add(r.id, zero, int32(low-zero), int32(high-low))
		}
	}
	return total, true
}
