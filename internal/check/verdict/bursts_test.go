package verdict

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a fast run decides nothing about a lag that recovers within one burst of its deadline, on either side.
// The fault heals at 40 s.
func TestRecoveryNearItsDeadline(t *testing.T) {
	lag := []string{fault, "expect.after_heal.consumer_lag={ reach: baseline, within: 5s }"}
	replicas := []string{fault, "expect.after_heal.in_sync_replicas={ reach: 100%, within: 5s }"}
	fast := func(burst time.Duration, reachedAt float64) func(*scripted) {
		return func(s *scripted) {
			s.run.Blur.Time = burst
			if reachedAt != never {
				reached(reachedAt)(s)
			}
		}
	}
	checkVerdicts(t, map[string]verdictCase{
		"clearly in time":           {lag, fast(time.Second, 43.5), reports.Pass, ""},
		"one burst early":           {lag, fast(time.Second, 44), reports.Inconclusive, "approximated"},
		"one burst late":            {lag, fast(time.Second, 46), reports.Inconclusive, "approximated"},
		"clearly late":              {lag, fast(time.Second, 46.5), reports.Fail, "threshold_missed"},
		"at once, with long bursts": {lag, fast(10*time.Second, 40), reports.Inconclusive, "approximated"},
		"never, with long bursts":   {lag, fast(10*time.Second, never), reports.Fail, "threshold_missed"},
		"an exact run":              {lag, reached(45), reports.Pass, ""},
		"bursts do not move an ISR": {replicas, fast(time.Second, 45), reports.Pass, ""},
	})
}
