package metric

import "github.com/windtunnel/windtunnel/internal/check/phase"

// Amounts is the distribution of a number over the seconds of a run. The zero value is empty.
type Amounts struct {
	// A histogram takes 250 kB, so the numbers wait in a list, which a short run never fills.
	recent [phase.Count][]int64
	older  [phase.Count]*phase.Histogram
	most   int64
}

const (
	// amountMax is the largest amount that is distinguished from larger ones.
	amountMax        = 1_000_000_000_000
	recentAmountsMax = 4096
)

// Record adds the number of one second.
func (a *Amounts) Record(p phase.Phase, n int64) {
	if len(a.recent[p]) == recentAmountsMax {
		a.older[p], a.recent[p] = a.sum(p), a.recent[p][:0]
	}
	n = min(n, amountMax)
	a.recent[p], a.most = append(a.recent[p], n), max(a.most, n)
}

func (a *Amounts) sum(of ...phase.Phase) *phase.Histogram {
	h := phase.NewHistogramOf(1, amountMax)
	for _, p := range of {
		if a.older[p] != nil {
			h.Add(a.older[p])
		}
		for _, n := range a.recent[p] {
			h.Record(n, 1)
		}
	}
	return h
}
