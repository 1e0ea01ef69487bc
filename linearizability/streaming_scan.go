package linearizability

import "fmt"

// scanMax bounds how far back a batch is looked for that stands twice.
const scanMax = 1 << 20

// scansBeforeIndex is how often searches may go through the whole hot window before an index pays.
const scansBeforeIndex = 16

// batchIndex finds the batches of a hot window by their ids. Most histories never need it.
type batchIndex struct {
	bases   map[BatchID]int64 // the highest place of each batch; nil until it pays
	scanned int               // runs that searches have passed, less one for each new run
}

func (x *batchIndex) add(r *run) {
	x.scanned = max(0, x.scanned-1)
	if len(x.bases) > 2*scanMax {
		x.drop()
	}
	if x.bases != nil {
		x.bases[r.id] = max(x.bases[r.id], r.base)
	}
}

func (x *batchIndex) drop() { *x = batchIndex{} }

// scan looks for a batch in the hot window; only findings and duplicates need it.
func (p *partitionState) scan(id BatchID) (Witness, int32, bool) {
	r := p.findBatch(id)
	if r == nil {
		return Witness{}, 0, false
	}
	return Witness{r.event, id, r.base, fmt.Sprintf("was placed at %d", r.base)}, r.count, true
}

// findBatch returns the highest run of a batch, or nil. It begins at the end, where a duplicate's original is likely to be.
func (p *partitionState) findBatch(id BatchID) *run {
	h, x := &p.hot, &p.batches
	first := max(0, h.count-scanMax)
	if x.bases == nil && x.scanned > scansBeforeIndex*max(h.count-first, pageRuns) {
		x.bases = map[BatchID]int64{}
		for i := first; i < h.count; i++ {
			x.add(h.at(i))
		}
	}
	if x.bases != nil {
		if base, has := x.bases[id]; has {
			if at := h.find(base); at >= first && h.at(at).id == id {
				return h.at(at)
			}
		}
		return nil
	}
	for i := h.count - 1; i >= first; i-- {
		if x.scanned++; h.at(i).id == id {
			return h.at(i)
		}
	}
	return nil
}
