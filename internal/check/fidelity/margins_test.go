package fidelity

import (
	"testing"

	"github.com/windtunnel/windtunnel/reports"
)

// Goal: each margin applies to its own metrics, and only to a threshold that was measured and has held.
func TestMetricsOfEachMargin(t *testing.T) {
	missed, unmeasured := held("recovery_time", reports.Below, 1, 2), held("recovery_time", reports.Below, 1, 0)
	missed.Thresholds[0].Held, unmeasured.Thresholds[0].Value = false, nil
	for _, c := range []struct {
		Reversal
		result *reports.Result
		want   bool
	}{
		{narrowRedeliveries, held("duplicate_ratio", reports.Below, 4, 2), true},
		{narrowThroughput, held("fetch_throughput", reports.Above, 100, 101), true},
		{narrowReadStalls, held("produce_errors", reports.AtMost, 5, 5), false},
		{narrowElections, held("recovery_time", reports.Below, 2, 1.5), false},
		{narrowStalls, missed, false},
		{narrowStalls, unmeasured, false},
	} {
		if risk := c.risk(nil, c.result); (risk != "") != c.want {
			t.Errorf("%s: %+v: %q", c.Text, c.result.Thresholds[0], risk)
		}
	}
}
