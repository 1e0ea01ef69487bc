package fast

import (
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
)

// A record in a burst waits for the others, so its latency says little. It is replaced by one from the producer's
// last sample. A latency of a burst's length or more cannot come from the burst, and always stays.

const (
	// sampleEvery is the mean time from one sample to the next.
	sampleEvery = 20 * time.Second
	// startWithin is how late in a second a sample may begin.
	startWithin = 200 * time.Millisecond
	// afterEdge is the latest time after an edge of the timeline at which the next one begins.
	afterEdge = 2 * time.Second
	// A sample lasts for sampleRecords of all producers together, within these limits.
	sampleRecords        = 2000
	sampleMin, sampleMax = 100 * time.Millisecond, 4 * time.Second
	// latenciesMax bounds what is kept of one producer's sample for one reader.
	latenciesMax = 4096
)

// sampler decides when samples are taken, and keeps them.
type sampler struct {
	length  time.Duration
	next    clock.Instant
	current history.Span // the last sample
	number  uint32       // of that sample
	halves  [2]mean      // of its latencies
	taking  bool
	alone   bool // nothing else needs detail meanwhile
	// drained is when a record of a burst last reached the end of its path. Records that were due before waited for it.
	drained    clock.Instant
	worked     clock.Instant // when the applications have processed that record
	slowBursts int64
	latencies  [][]latencies // by producer and group, the acknowledgements first
	replaced   bool

	// For a load that varies: the records offered up to an instant, and those offered in rateOver at a sample.
	counted   int64
	countedAt clock.Instant
	rate      int64
	rateOf    uint32
}

// path is a producer's records on their way to a group, or with history.Acknowledgement back to it.
type path struct{ producer, group int32 }

// latencies are those of one path in its last sample.
type latencies struct {
	sample uint32
	values []time.Duration
	turn   uint32
}

func newSampler(recordsPerSecond float64) sampler {
	length := time.Duration(sampleRecords / recordsPerSecond * float64(time.Second))
	return sampler{length: min(max(length, sampleMin), sampleMax), next: clock.Never}
}

// planBy brings the next sample forward. The first one begins at once, because no burst has a latency without it.
func (s *sampler) planBy(at clock.Instant) {
	if s.number == 0 {
		at = at.Add(-afterEdge)
	}
	s.next = min(s.next, at)
}

// rateOver is the time over which the rate of a load that varies is measured.
const rateOver = 2 * time.Second

// followRate takes a sample at once if the rate has changed by a fifth since the last one. offered counts all records.
func (s *sampler) followRate(now clock.Instant, offered int64) {
	if now.Sub(s.countedAt) < rateOver {
		return
	}
	records := offered - s.counted
	if s.counted, s.countedAt = offered, now; s.rateOf != s.number {
		s.rateOf, s.rate = s.number, records
	} else if 5*max(records-s.rate, s.rate-records) > s.rate {
		s.next = now
	}
}

func (s *sampler) begin(now clock.Instant) {
	s.taking, s.current, s.halves = true, history.Span{From: now, To: now.Add(s.length)}, [2]mean{}
	s.number++
	s.next = now.Add(sampleEvery/2 + time.Duration(float64(sampleEvery)*float64(s.number*goldenStep)/(1<<32)))
}

// risingBy is the factor between the halves of a sample from which another one follows at once.
const risingBy = 1.05

// mean is that of some latencies.
type mean struct {
	sum   time.Duration
	count int64
}

func (m mean) mean() float64 { return float64(m.sum) / float64(max(1, m.count)) }

// add keeps the latency of a record that was due in the current sample.
func (s *sampler) add(p path, due clock.Instant, took time.Duration) {
	s.of(p).add(s.number, took)
	half := &s.halves[0]
	if s.current.To.Sub(due) < s.length/2 {
		half = &s.halves[1]
	}
	half.sum, half.count = half.sum+took, half.count+1
}

// advance reports whether a sample is being taken, and whether one has just ended. It lowers wake to its next change.
func (s *sampler) advance(now clock.Instant, wake *clock.Instant) (taking, ended bool) {
	// A sample begins with a burst of everything that was held back, which must be over when the next second's lag is sampled.
	start := s.next
	if late := max(s.next, now).Sub(history.Origin) % time.Second; s.number > 0 && s.next != clock.Never && late > startWithin {
		start = max(s.next, now).Add(time.Second - late)
	}
	if !s.taking && now >= start {
		s.begin(now)
	}
	if s.taking {
		s.current.To = min(max(s.current.To, s.settled().Add(s.length)), s.current.From.Add(s.length+2*time.Second))
		ended = now >= s.current.To
		s.taking = !ended
	}
	if ended && s.halves[1].mean() > risingBy*s.halves[0].mean() { // a queue is still building up
		s.begin(now)
		ended = false
	}
	if s.taking {
		*wake = min(*wake, s.current.To)
	} else {
		*wake = min(*wake, max(start, now+1))
	}
	return s.taking, ended
}

// settled is when the records that had to wait for the last burst are through as well.
func (s *sampler) settled() clock.Instant {
	return max(s.worked, s.drained+max(0, s.drained-s.current.From))
}

// latency is that of a producer's record which has reached a group now, or whose acknowledgement has reached the producer.
func (p *Pacer) latency(number, group int32, due, now clock.Instant) time.Duration {
	took, s := now.Sub(due), &p.samples
	if int(number) >= len(p.producers) || p.producers[number].class == exact {
		return took
	}
	single := p.detailed[p.producers[number].class].within(due)
	if !single && group == history.Acknowledgement && took >= p.burst/2 {
		s.slowBursts++
	}
	sampled := s.current.From < due && due < s.current.To
	switch {
	case took >= p.burst:
		return took
	case !single:
		if s.drained = now; group != history.Acknowledgement {
			s.worked = now.Add(p.work)
		}
	case due < s.worked && group != history.Acknowledgement:
	case sampled && due > s.settled():
		s.add(path{number, group}, due, took)
		return took
	case !sampled || !s.alone:
		return took
	}
	if l := s.of(path{number, group}); len(l.values) > 0 {
		s.replaced = true
		return l.draw()
	}
	return took
}

func (s *sampler) of(p path) *latencies {
	return element(element(&s.latencies, int(p.producer)), int(p.group-history.Acknowledgement))
}

func (l *latencies) add(sample uint32, d time.Duration) {
	if l.sample != sample {
		l.sample, l.values = sample, l.values[:0]
	}
	if len(l.values) < latenciesMax {
		l.values = append(l.values, d)
	}
}

func (l *latencies) draw() time.Duration {
	l.turn += goldenStep
	return l.values[uint64(l.turn)*uint64(len(l.values))>>32]
}
