package verdict

import (
	"time"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/metric"
)

// allowForBursts leaves a threshold undecided that an exact run may find on the other side of its limit.
func (d *decision) allowForBursts(t *reports.Threshold, a *scenarios.Assertion, v metric.Value) {
	if blur := d.Blur.Of(a, v); blur > 0 && v.Amount-blur <= a.Limit && a.Limit <= v.Amount+blur {
		d.leaveToExactRun(t)
	}
}

// allowForBurstsInRecovery does the same for a state that returned about at its deadline.
func (d *decision) allowForBurstsInRecovery(t *reports.Threshold, r *metric.Recovery, took time.Duration) {
	if d.Blur.Time > 0 && metric.InBursts(r.Want.Name) == metric.Shifted && took >= 0 && (took-r.Want.Within).Abs() <= d.Blur.Time {
		d.leaveToExactRun(t)
	}
}

func (d *decision) leaveToExactRun(t *reports.Threshold) {
	t.Held, t.Undecided, t.Why = false, true, "too close to its limit for a fast run"
	text := outcomeText(t) + ", which is " + t.Why
	d.notChecked("the threshold " + text + ".")
	d.doubt(reports.Approximated, text+": run it without --fast")
}
