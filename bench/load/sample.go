package load

import (
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/windtunnel/windtunnel/internal/check/percentile"
)

// samplePeriod is the distance between two values of a series that the OpenMessaging Benchmark's charts assume.
const samplePeriod = 10 * time.Second

// sample sums up the periods of one samplePeriod.
type sample struct {
	seconds                          float64
	acked, failed, received, backlog int64
	latencies                        [3]summary // in the order of latencies.all
}

// summary is a histogram's mean and its values at the quantiles, in microseconds.
type summary struct {
	mean float64
	at   []float64
}

func summarize(h *hdrhistogram.Histogram) summary {
	s := summary{mean: h.Mean()}
	for _, q := range quantiles {
		s.at = append(s.at, float64(percentile.Of(h, q.value)))
	}
	return s
}

// sampler collects measured periods into samples.
type sampler struct {
	done      []sample
	open      sample
	latencies latencies
}

func (s *sampler) add(p *Period, length time.Duration) {
	s.open.seconds += length.Seconds()
	s.open.acked += p.Acked
	s.open.failed += p.Failed
	s.open.received += p.Received
	s.open.backlog = p.Backlog
	s.latencies.merge(&p.latencies)
	if s.open.seconds > (samplePeriod - periodLength/2).Seconds() {
		s.close()
	}
}

func (s *sampler) close() {
	for i, h := range s.latencies.all() {
		s.open.latencies[i] = summarize(h)
		h.Reset()
	}
	s.done, s.open = append(s.done, s.open), sample{}
}

// finish keeps a last, shorter sample unless it is too short to mean anything.
func (s *sampler) finish() []sample {
	if s.open.seconds >= periodLength.Seconds() || len(s.done) == 0 && s.open.seconds > 0 {
		s.close()
	}
	return s.done
}
