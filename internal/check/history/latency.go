package history

import (
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

// Latency is one kind of latency over a run, by phase and by second.
type Latency struct {
	phase.Latency
	seconds everySecond
}

// NewLatency returns an empty Latency.
func NewLatency() *Latency { return &Latency{seconds: newSeconds()} }

func (l *Latency) record(w phase.Wait, d time.Duration, records int32) {
	l.RecordWait(w, d, records)
	l.seconds.record(phase.Bounded(d), int64(records))
}

// EndSecond closes a second and returns its quantiles in milliseconds, zero if nothing was recorded.
func (l *Latency) EndSecond(second int64) (p50, p99, most float64) { return l.seconds.end(second) }

// Histograms are the histograms of a report: one for each phase, and one for the whole run.
func (l *Latency) Histograms(name string) []reports.NamedHistogram {
	return append(l.Named(name), reports.NamedHistogram{Name: name, Hist: l.Whole().Histogram, Intervals: l.seconds.intervals()})
}

// Resampler corrects the measurements of a fast run that its bursts have distorted.
type Resampler interface {
	// Resample returns the latency that the records would have had without bursts.
	Resample(Arrival) time.Duration
}

// Arrival is records of a producer that have reached a group, or whose Acknowledgement has reached the producer.
type Arrival struct {
	Producer, Group int32
	Partition       lin.Partition
	Due             Due
	At              clock.Instant
}

// Acknowledgement stands in the place of a group.
const Acknowledgement = -1

func (h *History) latency(a Arrival) time.Duration {
	if h.Resampler == nil {
		return a.At.Sub(a.Due.At)
	}
	return h.Resampler.Resample(a)
}
