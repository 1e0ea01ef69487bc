package load

import (
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/windtunnel/windtunnel/internal/check/percentile"
)

// periodsPerSample gives the 10 s between two values of a series that the OpenMessaging Benchmark's charts assume.
const periodsPerSample = 10

// sample sums up some periods.
type sample struct {
	seconds                          float64
	acked, failed, received, backlog int64
	latencies                        [3]summary // in the order of latencies.all
}

// summary is a histogram's mean and its values at the quantiles, in nanoseconds.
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

// samplesOf sums up the measured periods. It keeps a last, shorter sample unless that is too short to mean anything.
func samplesOf(periods []Period) (samples []sample) {
	measured, histograms := slices.DeleteFunc(slices.Clone(periods), func(p Period) bool { return !p.measured }), newLatencies()
	for some := range slices.Chunk(measured, periodsPerSample) {
		var s sample
		var length time.Duration
		for _, p := range some {
			length += p.length
			s.acked, s.failed, s.received, s.backlog = s.acked+p.Acked, s.failed+p.Failed, s.received+p.Received, p.Backlog
			for i, h := range histograms.all() {
				p.latencies[i].RecordIn(h)
			}
		}
		for i, h := range histograms.all() {
			s.latencies[i] = summarize(h)
			h.Reset()
		}
		if s.seconds = length.Seconds(); length >= periodLength || len(samples) == 0 {
			samples = append(samples, s)
		}
	}
	return samples
}
