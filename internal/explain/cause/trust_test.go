package cause

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/accuracy"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a threshold on latency or throughput is a close call if it held by less than the error of its kind of figure.
func TestCloseCalls(t *testing.T) {
	errors := accuracy.Errors{P50: accuracy.Error{Bound: 1.5}, P99: accuracy.Error{Bound: 3}, Rate: accuracy.Error{Bound: 0.8}}
	for i, c := range []struct {
		metric, stat, phase string
		value               float64
		compare             reports.Relation
		limit, want         float64
	}{
		{"produce_latency", "p99", "outside", 0.010, reports.Below, 0.029, 3},
		{"produce_latency", "p99", "outside", 0.010, reports.Below, 0.031, 0},
		{"e2e_latency", "max", "outside", 2, reports.AtMost, 5, 3},
		{"e2e_latency", "p50", "outside", 0.010, reports.AtMost, 0.014, 1.5},
		{"e2e_latency", "mean", "outside", 0.010, reports.AtMost, 0.016, 0},
		{"produce_latency", "p99", "during", 0.5, reports.Below, 1, 3},
		{"produce_latency", "p99", "during", 9, reports.Below, 10, 0},
		{"produce_latency", "p99", "outside", 0.010, reports.Above, 0.009, 0},
		{"produce_throughput", "", "outside", 100, reports.AtLeast, 81, 1.25},
		{"fetch_throughput", "", "outside", 100, reports.Above, 81, 1.25},
		{"fetch_throughput", "", "outside", 100, reports.AtLeast, 79, 0},
		{"fetch_throughput", "", "outside", 100, reports.AtMost, 101, 0},
		{"produce_unavailability", "max", "outside", 0.010, reports.Below, 0.011, 0},
	} {
		for _, held := range []bool{true, false} {
			list := []reports.Threshold{
				{Metric: c.metric, Stat: c.stat, Phase: c.phase, Value: &c.value, Compare: c.compare, Limit: c.limit, Held: held},
			}
			markCloseCalls(list, errors)
			if got := list[0].ModelError; held && got != c.want || !held && got != 0 {
				t.Errorf("case %d, held %t: got %g", i, held, got)
			}
		}
	}
}
