package metric

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/check/phase"
)

// Goal: the amounts of a long run are all counted, in their own phase, and in bounded memory.
func TestAmountsOfALongRun(t *testing.T) {
	var a Amounts
	const seconds = 2*recentAmountsMax + 1
	for n := range int64(seconds) {
		a.Record(phase.During, seconds-n)
	}
	a.Record(phase.After, 0)
	h := a.sum(phase.Before, phase.During)
	if h.TotalCount() != seconds || h.Least() != 1 || h.Most() != seconds || a.most != seconds || h.MeanAt(0) != recentAmountsMax+1 {
		t.Errorf("%d amounts from %d to %d, with a mean of %d", h.TotalCount(), h.Least(), h.Most(), h.MeanAt(0))
	}
	if kept := len(a.recent[phase.During]); kept != 1 {
		t.Errorf("the list has %d amounts", kept)
	}
}
