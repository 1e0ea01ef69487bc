// Package phase owns how latencies are kept and told by the phase of a run, in
// the simulated and in the real world alike. When faults are in force is not its
// business.
package phase

import (
	"math"
	"math/bits"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/windtunnel/windtunnel/internal/check/percentile"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Phase is a part of a run, in relation to its faults.
type Phase uint8

// The phases of a run.
const (
	Before Phase = iota // the first fault
	During              // any fault
	After               // not during, but after the first fault began
	Count
)

// names are those of histograms in reports.
var names = [Count]string{"before", "during", "after"}

// Latencies are kept in nanoseconds from 1 us to one hour with three significant
// digits.
const (
	LatencyMin = int64(spec.LatencyMin)
	LatencyMax = int64(spec.LatencyMax)
	Digits     = 3
)

// Bounded is a latency in nanoseconds as histograms keep it: what is out of
// range counts as the bound.
func Bounded(d time.Duration) int64 { return min(max(int64(d), LatencyMin), LatencyMax) }

// Millis turns nanoseconds into the unit of reports.
func Millis(ns int64) float64 { return float64(ns) / 1e6 }

// Histogram is a distribution: least, most and mean exactly, and what lies between
// with three significant digits.
type Histogram struct {
	*hdrhistogram.Histogram
	least, most int64
	sum         [2]uint64 // of all values, the upper half first
}

// NewHistogram is an empty histogram of latencies.
func NewHistogram() *Histogram { return NewHistogramOf(LatencyMin, LatencyMax) }

// NewHistogramOf is an empty histogram of values from least to most.
func NewHistogramOf(least, most int64) *Histogram {
	return &Histogram{Histogram: hdrhistogram.New(least, most, Digits), least: math.MaxInt64}
}

// Record notes a value, which must be in range, as often as count says.
func (h *Histogram) Record(value, count int64) {
	_ = h.RecordValues(value, count)
	h.least, h.most = min(h.least, value), max(h.most, value)
	high, low := bits.Mul64(uint64(value), uint64(count))
	h.add([2]uint64{high, low})
}

func (h *Histogram) add(sum [2]uint64) {
	var carry uint64
	h.sum[1], carry = bits.Add64(h.sum[1], sum[1], 0)
	h.sum[0], _ = bits.Add64(h.sum[0], sum[0], carry)
}

// Add takes in all of another histogram of the same range.
func (h *Histogram) Add(x *Histogram) {
	h.Merge(x.Histogram)
	h.addExactFigures(x)
}

func (h *Histogram) addExactFigures(x *Histogram) {
	h.least, h.most = min(h.least, x.least), max(h.most, x.most)
	h.add(x.sum)
}

// Least and Most are the ends of what was recorded; of nothing they say nothing.
func (h *Histogram) Least() int64 { return h.least }

// Most is the largest value.
func (h *Histogram) Most() int64 { return h.most }

// Quantile is the value that a percentage of all does not exceed.
func (h *Histogram) Quantile(percent float64) int64 {
	return min(percentile.Of(h.Histogram, percent), h.most)
}

// QuantileAt is the same for a comparison: a limit that cannot be told from it with three
// digits is what it is.
func (h *Histogram) QuantileAt(percent float64, limit int64) int64 {
	high := percentile.Of(h.Histogram, percent)
	unit := bits.Len64(uint64(h.LowestTrackableValue())) - 1
	low := high + 1 - 1<<max(unit, bits.Len64(uint64(high))-stepBits)
	if max(low, h.least) <= limit && limit <= min(high, h.most) {
		return limit
	}
	return min(high, h.most)
}

// stepBits are the leading bits by which values of three digits are told apart.
const stepBits = 11

// MeanAt is the mean for a comparison: where it is no whole number it is the next one on
// its side of the limit. Of nothing it is 0.
func (h *Histogram) MeanAt(limit int64) int64 {
	if h.TotalCount() == 0 {
		return 0
	}
	mean, rest := bits.Div64(h.sum[0], h.sum[1], uint64(h.TotalCount()))
	if rest > 0 && int64(mean) >= limit {
		mean++
	}
	return int64(mean)
}

// Quantiles are what a report shows, in milliseconds.
func (h *Histogram) Quantiles() reports.Quantiles {
	if h.TotalCount() == 0 {
		return reports.Quantiles{}
	}
	at := func(percent float64) float64 { return Millis(h.Quantile(percent)) }
	return reports.Quantiles{Count: h.TotalCount(), P50: at(50), P95: at(95), P99: at(99), P999: at(99.9), Max: Millis(h.most)}
}

// Wait is where the wait of a record counts.
type Wait struct {
	Phase Phase
	// IntoFault is set if the record was overdue outside faults, and still waited when a fault began. It counts for During too.
	IntoFault bool
}

// CountsFor reports whether the wait counts for any of some phases.
func (w Wait) CountsFor(phases ...Phase) bool {
	return slices.Contains(phases, w.Phase) || w.IntoFault && slices.Contains(phases, During)
}

// Latency is a latency by phase. The zero value is empty.
type Latency struct {
	// Each record is in one histogram, which is nil until something is recorded.
	byPhase, intoFault [Count]*Histogram
}

// Record notes a latency of some records that counts for one phase.
func (l *Latency) Record(p Phase, d time.Duration, records int32) {
	l.RecordWait(Wait{Phase: p}, d, records)
}

// RecordWait notes a latency of some records.
func (l *Latency) RecordWait(w Wait, d time.Duration, records int32) {
	h := l.histogram(w)
	if *h == nil {
		*h = NewHistogram()
	}
	(*h).Record(Bounded(d), int64(records))
}

func (l *Latency) histogram(w Wait) **Histogram {
	if w.IntoFault {
		return &l.intoFault[w.Phase]
	}
	return &l.byPhase[w.Phase]
}

// Sum is the latency of several phases together, with each record once.
func (l *Latency) Sum(of ...Phase) *Histogram {
	return sum(l.parts(of...))
}

func (l *Latency) parts(of ...Phase) (parts []*Histogram) {
	for p := range Count {
		for _, w := range []Wait{{Phase: p}, {Phase: p, IntoFault: true}} {
			if x := *l.histogram(w); x != nil && w.CountsFor(of...) {
				parts = append(parts, x)
			}
		}
	}
	return parts
}

// sum adds the buckets of some latencies directly. The library's Merge finds the value of each bucket, which is slow.
func sum(parts []*Histogram) *Histogram {
	if len(parts) == 0 {
		return NewHistogram()
	}
	if len(parts) == 1 {
		only := *parts[0]
		only.Histogram = only.Clone()
		return &only
	}
	h, buckets := &Histogram{least: math.MaxInt64}, parts[0].Export()
	for i, x := range parts {
		h.addExactFigures(x)
		if i > 0 {
			for at, count := range x.Export().Counts {
				buckets.Counts[at] += count
			}
		}
	}
	h.Histogram = hdrhistogram.Import(buckets)
	return h
}

func quantilesOf(parts []*Histogram) reports.Quantiles {
	switch len(parts) {
	case 0:
		return reports.Quantiles{}
	case 1:
		return parts[0].Quantiles()
	}
	return sum(parts).Quantiles()
}

// Whole is the latency of the whole run.
func (l *Latency) Whole() *Histogram { return l.Sum(Before, During, After) }

// reported is parts with each record in only one phase, so that the phases of a result add up. A wait into a fault is the fault's.
func (l *Latency) reported(of ...Phase) []*Histogram {
	if slices.Contains(of, During) {
		return l.parts(of...)
	}
	return (&Latency{byPhase: l.byPhase}).parts(of...)
}

// Report is the latency as a result shows it.
func (l *Latency) Report() reports.Phases {
	return reports.Phases{
		Before: quantilesOf(l.reported(Before)), During: quantilesOf(l.reported(During)), After: quantilesOf(l.reported(After)),
		Outside: quantilesOf(l.reported(Before, After)), Whole: quantilesOf(l.parts(Before, During, After)),
	}
}

// Named are the histograms of the phases in which something was recorded.
func (l *Latency) Named(name string) (out []reports.NamedHistogram) {
	for p := range Count {
		parts := l.reported(p)
		if slices.ContainsFunc(parts, func(h *Histogram) bool { return h.TotalCount() > 0 }) {
			out = append(out, reports.NamedHistogram{Name: name + "." + names[p], Hist: sum(parts).Histogram})
		}
	}
	return out
}
