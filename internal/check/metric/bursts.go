package metric

import (
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Effect is what the bursts of a fast run do to a metric.
type Effect uint8

// The effects.
const (
	Unchanged Effect = iota
	Delayed          // a stall begins up to a burst later
	Shifted          // a count of records is off by up to a burst
	Resampled        // latencies come from samples
	Distorted        // it counts requests or their bytes
)

// InBursts is the effect of bursts on a metric, or on a state that after_heal waits for.
func InBursts(metric string) Effect {
	switch metric {
	case "produce_unavailability", "fetch_unavailability", "recovery_time":
		return Delayed
	case consumerLag, "produce_errors", "redelivered_records":
		return Shifted
	case produceLatency, "e2e_latency":
		return Resampled
	case "produce_throughput", "fetch_throughput", "produce_throttle_time", "fetch_throttle_time", "cross_zone_bytes", "duplicate_ratio":
		return Distorted
	case "upload_lag": // a burst has fewer batch headers, so segments close later
		return Distorted
	case "mirror_lag", "mirror_delay": // a mirror copies a burst long after it would have copied single records
		return Distorted
	}
	return Unchanged
}

// IsTail reports whether fewer than one record in a hundred decides a statistic.
func IsTail(stat string) bool { return stat == "max" || stat == "min" || percentiles[stat] > 99 }

// Blur is by how much bursts can have changed the measurements of a run. It is zero for an exact run.
type Blur struct {
	Time      time.Duration // the length of a burst
	Records   int64         // in the bursts of all producers
	Resampled bool          // some latencies come from samples
	// Detailed reports whether all producers sent single records at an instant.
	Detailed func(clock.Instant) bool
}

// Of is how far from a measurement that of an exact run may lie.
func (b Blur) Of(a *spec.Assertion, v Value) int64 {
	if b.Time == 0 || v.Amount == Never {
		return 0
	}
	switch InBursts(a.Metric) {
	case Delayed:
		if v.Span == (history.Span{}) || !b.Detailed(v.Span.From) {
			return int64(b.Time)
		}
	case Shifted:
		if a.Limit > 1 { // none, or any, is the same in both
			return b.Records
		}
	case Resampled:
		if v.Amount >= int64(b.Time) {
			return int64(b.Time) / 2 // by which its records became due later, on average
		} else if b.Resampled {
			return v.Amount / 10
		}
	}
	return 0
}
