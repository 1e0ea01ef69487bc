package load

import (
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
	"github.com/windtunnel/windtunnel/internal/check/percentile"
)

// latencies are the three things that are measured, in nanoseconds.
type latencies struct{ publish, delay, endToEnd *hdrhistogram.Histogram }

func newLatencies() latencies {
	return latencies{publish: loadtest.NewHistogram(), delay: loadtest.NewHistogram(), endToEnd: loadtest.NewHistogram()}
}

func (l *latencies) all() [3]*hdrhistogram.Histogram {
	return [3]*hdrhistogram.Histogram{l.publish, l.delay, l.endToEnd}
}

// latencyNames are those of latencies.all in the names of files.
var latencyNames = [3]string{"publish", "publish-delay", "end-to-end"}

// millis returns a quantile (0 to 100) in milliseconds.
func millis(h *hdrhistogram.Histogram, quantile float64) float64 {
	return loadtest.Millis(time.Duration(percentile.Of(h, quantile)))
}

// inMicros returns a copy of a histogram in microseconds.
func inMicros(nanos *hdrhistogram.Histogram) *hdrhistogram.Histogram {
	micros := hdrhistogram.New(1, nanos.HighestTrackableValue()/1000*2, int(nanos.SignificantFigures()))
	for _, bar := range nanos.Distribution() {
		_ = micros.RecordValues((bar.From+bar.To)/2000, bar.Count) // within the bounds, it cannot fail
	}
	return micros
}
