package state

import (
	"cmp"
	"math"
	"slices"

	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
)

const lastOffset = math.MaxInt64 - 2

// combine adds batches to those that are known, as Kafka's PersisterStateBatchCombiner: offsets
// below the start go and, where batches overlap, what has been delivered more often counts, or
// else the greater state. What comes out is sorted, without overlaps, and as few batches as can
// be. A start of -1 takes nothing away.
//
// No log comes as far as lastOffset, whatever a request says.
func combine(known, added []persister.Batch, start int64) []persister.Batch {
	var all []persister.Batch
	var edges []int64 // nothing changes in between
	for _, b := range slices.Concat(known, added) {
		b.First, b.Last = max(b.First, start), min(b.Last, lastOffset)
		if b.First <= b.Last {
			all, edges = append(all, b), append(edges, b.First, b.Last+1)
		}
	}
	slices.SortFunc(all, func(a, b persister.Batch) int { return cmp.Compare(a.First, b.First) })
	slices.Sort(edges)
	edges = slices.Compact(edges)
	var out, here []persister.Batch
	for i, from := range edges {
		for len(all) > 0 && all[0].First == from {
			here, all = append(here, all[0]), all[1:]
		}
		here = slices.DeleteFunc(here, func(b persister.Batch) bool { return b.Last < from })
		if len(here) == 0 {
			continue
		}
		b := slices.MaxFunc(here, func(a, b persister.Batch) int {
			return cmp.Or(cmp.Compare(a.DeliveryCount, b.DeliveryCount), cmp.Compare(a.State, b.State))
		})
		b.First, b.Last = from, edges[i+1]-1
		if n := len(out); n > 0 && out[n-1].Last == from-1 && out[n-1].State == b.State && out[n-1].DeliveryCount == b.DeliveryCount {
			out[n-1].Last = b.Last
		} else {
			out = append(out, b)
		}
	}
	return out
}

// update is combine where the known batches come from there. It changes them, and looks at those only that the
// added ones touch: while one member is slow thousands may lie behind its records.
func update(known, added []persister.Batch, start int64) []persister.Batch {
	gone, _ := slices.BinarySearchFunc(known, start, func(b persister.Batch, at int64) int { return cmp.Compare(b.Last, at) })
	known = known[gone:]
	if len(known) > 0 {
		known[0].First = max(known[0].First, start)
	}
	if len(added) == 0 {
		return known
	}
	first, last := added[0].First, added[0].Last
	for _, b := range added {
		first, last = min(first, b.First), max(last, b.Last)
	}
	last = min(last, lastOffset)
	// Neighbours are joined.
	from, _ := slices.BinarySearchFunc(known, first-1, func(b persister.Batch, at int64) int { return cmp.Compare(b.Last, at) })
	to, _ := slices.BinarySearchFunc(known, last+2, func(b persister.Batch, at int64) int { return cmp.Compare(b.First, at) })
	to = max(from, to) // where offsets are absurd
	return slices.Replace(known, from, to, combine(known[from:to], added, start)...)
}
