// Package percentile defines a percentile for all reports and thresholds: the smallest sample that at least that percentage of the
// samples do not exceed. This is the nearest-rank method, which rounds the rank up.
package percentile

import (
	"math"
	"math/bits"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Rank returns the position of a percentile among count sorted samples, from 1 to count. Without samples it returns 0.
func Rank(percent float64, count int64) int64 {
	// In floating point, 99.9 % of 1,000 is a little above 999, which would be rounded up. So this counts in billionths.
	const whole = 1_000_000_000
	share := uint64(math.Round(min(max(percent, 0), 100) / 100 * whole))
	high, low := bits.Mul64(share, uint64(count))
	rank, rest := bits.Div64(high, low, whole)
	if rest > 0 {
		rank++
	}
	return min(max(int64(rank), 1), count)
}

// Of returns a percentile of a histogram, or 0 if the histogram is empty. The histogram's own methods round the rank to the nearest,
// so their p99 of 160 samples ignores the two largest.
func Of(h *hdrhistogram.Histogram, percent float64) int64 {
	count := h.TotalCount()
	if count == 0 {
		return 0
	}
	return h.ValueAtPercentile(100 * float64(Rank(percent, count)) / float64(count))
}
