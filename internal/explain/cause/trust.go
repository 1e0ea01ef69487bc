package cause

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	"github.com/windtunnel/windtunnel/internal/scenario/accuracy"
	"github.com/windtunnel/windtunnel/reports"
)

// latencyBreakdown divides the p50 and the p99 of the produce latency outside faults. The bursts of a fast run would distort it.
func (x *explainer) latencyBreakdown() (list []reports.LatencyBreakdown) {
	outside := x.result.Latency.Produce.Outside
	for _, q := range []struct {
		name   string
		millis float64
	}{{"p50", outside.P50}, {"p99", outside.P99}} {
		parts, requests := x.Recording.Breakdown.At(time.Duration(q.millis * float64(time.Millisecond)))
		if requests == 0 || x.Plan.Fast {
			continue
		}
		b := reports.LatencyBreakdown{Quantile: q.name, Millis: map[reports.LatencyPart]float64{}, Requests: requests}
		for i, part := range reports.LatencyParts() {
			b.Millis[part] = phase.Millis(int64(parts[i].Round(time.Microsecond)))
		}
		list = append(list, b)
	}
	return list
}

// markCloseCalls marks the thresholds that Apache Kafka would miss if the simulation were as much too kind as it has been measured to be.
func markCloseCalls(thresholds []reports.Threshold, errors accuracy.Errors) {
	for i := range thresholds {
		t := &thresholds[i]
		if !t.Held || t.Value == nil {
			continue
		}
		isCeiling := t.Compare == reports.Below || t.Compare == reports.AtMost
		isFloor := t.Compare == reports.Above || t.Compare == reports.AtLeast
		switch t.Metric {
		case "produce_latency", "e2e_latency":
			factor := errors.P99.Bound
			if t.Stat == "p50" || t.Stat == "mean" || t.Stat == "min" {
				factor = errors.P50.Bound
			}
			// Timeouts decide how long a record waits in a stall, and the calibration of outages covers those.
			isStall := t.Phase == string(history.During) && *t.Value >= time.Second.Seconds()
			if isCeiling && !isStall && *t.Value*factor > t.Limit {
				t.ModelError = factor
			}
		case "produce_throughput", "fetch_throughput":
			if isFloor && *t.Value*errors.Rate.Bound < t.Limit {
				t.ModelError = 1 / errors.Rate.Bound
			}
		}
	}
}
