package fast

import (
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/reports"
)

// A burst has the records that were held back since the burst before it, which may lie in the previous second. Whenever a sample
// begins and ends, a constant rate would thus show a spike and a dip. The series of a result therefore counts the records of a
// burst in the seconds in which they would have arrived singly. Records that the cluster has delayed stay in the second of their
// arrival, and no record moves back into a stall of its partition.

// rateShift is the correction of one series of counts.
type rateShift struct {
	// moved has, by second, the records that move there from the next second.
	moved []float64
	// stalledUntil has, by topic and partition, when a delayed record last arrived.
	stalledUntil [][]clock.Instant
}

// Resample implements history.Resampler.
func (p *Pacer) Resample(a history.Arrival) time.Duration {
	latency := p.latency(a.Producer, a.Group, a.Due.At, a.At)
	shift := &p.delivered
	if a.Group == history.Acknowledgement {
		shift = &p.acked
	}
	if a.At.Sub(a.Due.At) >= p.burst/2 {
		*shift.stallOf(a) = a.At
		return latency
	}
	if held := p.heldBack(a.Producer, a.Due.At); held > 0 {
		last := min(a.Due.At.Add(latency), a.At)
		shift.spread(a, history.Span{From: last.Add(-held), To: last})
	}
	return latency
}

// heldBack is for how long a producer had collected the records that it sent at an instant; 0 for a single record.
func (p *Pacer) heldBack(number int32, sent clock.Instant) time.Duration {
	if int(number) >= len(p.producers) || p.producers[number].class == exact {
		return 0
	}
	x := &p.producers[number]
	previous := x.burstFrom(sent).Add(-p.burst)
	return sent.Sub(max(previous, x.start, p.detailed[x.class].lastBefore(sent)))
}

// lastBefore is the last instant of detail up to an instant, without a stretch that begins there.
func (s stretches) lastBefore(at clock.Instant) clock.Instant {
	for _, stretch := range slices.Backward(s) {
		if stretch.From < at {
			return min(stretch.To, at)
		}
	}
	return 0
}

func (s *rateShift) stallOf(a history.Arrival) *clock.Instant {
	return element(element(&s.stalledUntil, int(a.Partition.Topic)), int(a.Partition.Index))
}

// element extends a list with zero values until it has an index.
func element[T any](list *[]T, index int) *T {
	if missing := index + 1 - len(*list); missing > 0 {
		*list = append(*list, make([]T, missing)...)
	}
	return &(*list)[index]
}

// spread distributes arrived records evenly over a time.
func (s *rateShift) spread(a history.Arrival, over history.Span) {
	earliest := max(over.From, *s.stallOf(a), history.Origin)
	for second := int(earliest.Sub(history.Origin) / time.Second); ; second++ {
		end := history.Origin.Add(time.Duration(second+1) * time.Second)
		if end >= a.At {
			return
		}
		share := float64(min(end, over.To)-over.From) / float64(over.To-over.From)
		*element(&s.moved, second) += float64(share * float64(a.Due.Count)) // the conversion forbids a fused multiply-add
	}
}

// CorrectRates removes the bursts from the records per second. The totals stay as they are.
func (p *Pacer) CorrectRates(series []reports.SeriesPoint) {
	p.acked.apply(series, func(point *reports.SeriesPoint) *int64 { return &point.Acked })
	p.delivered.apply(series, func(point *reports.SeriesPoint) *int64 { return &point.Delivered })
}

func (s *rateShift) apply(series []reports.SeriesPoint, count func(*reports.SeriesPoint) *int64) {
	for second := min(len(s.moved), len(series)-1) - 1; second >= 0; second-- {
		from := count(&series[second+1])
		records := min(int64(math.Round(s.moved[second])), *from)
		*from -= records
		*count(&series[second]) += records
	}
}
