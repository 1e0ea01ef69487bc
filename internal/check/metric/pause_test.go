package metric

import (
	"testing"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a garbage collection excuses the p99 of its second only while the latency has recovered and stayed so.
func TestPauseIsNoRelapse(t *testing.T) {
	second := &reports.SeriesPoint{ProduceP50: 18, ProduceP99: 63}
	for name, c := range map[string]struct {
		Recovery
		hasPaused bool
		want      float64
	}{
		"recovered":       {Recovery{Reached: 1, Lapsed: clock.Never}, true, 18},
		"without a pause": {Recovery{Reached: 1, Lapsed: clock.Never}, false, 63},
		"not recovered":   {Recovery{Reached: clock.Never, Lapsed: clock.Never}, true, 63},
		"in a relapse":    {Recovery{Reached: 1, Lapsed: 2}, true, 63},
	} {
		if got := c.latencyOf(Health{HasPaused: c.hasPaused}, second); got != c.want {
			t.Errorf("%s: %v ms count, want %v", name, got, c.want)
		}
	}
}
