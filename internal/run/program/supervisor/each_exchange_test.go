package supervisor

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/system/dependency"
)

// Goal: cuts are complete only if the program works in spite of them. A pause between two retries is no sign of that.
func TestWhenCutsAreComplete(t *testing.T) {
	at := func(depth int, hasPassed bool) dependency.Reach {
		return dependency.Reach{Depth: depth, HasLastPassed: hasPassed}
	}
	for p, want := range map[cutProgress]bool{
		{Reach: at(12, false), advances: 2}:                               true,
		{Reach: at(99, true), advances: 1}:                                false,
		{Reach: at(11, true), advances: 9}:                                false,
		{Reach: at(4, false), advances: 2, isHTTP: true}:                  true,
		{Reach: at(3, false), advances: 2, isHTTP: true}:                  false,
		{Reach: at(5, true), isInputOver: true, silence: 3 * time.Second}: true,
		{Reach: at(5, true), isInputOver: true, silence: 2 * time.Second}: false,
		{Reach: at(5, true), silence: time.Minute}:                        false,
		{Reach: at(20, false), isInputOver: true, silence: time.Minute}:   false,
	} {
		if p.isComplete() != want {
			t.Errorf("%+v: want %v", p, want)
		}
	}
}

// Goal: neither the work from before the first cut nor a look without new work counts as work in spite of the cuts.
func TestWorkInSpiteOfCuts(t *testing.T) {
	var p cutProgress
	for _, step := range []struct {
		finished        uint64
		depth, advances int
	}{{5, 0, 0}, {6, 1, 0}, {6, 2, 0}, {7, 3, 1}, {7, 4, 1}, {9, 4, 2}} {
		if p.look(step.finished, dependency.Reach{Depth: step.depth}); p.advances != step.advances || p.Depth != step.depth {
			t.Errorf("after %+v: %+v", step, p)
		}
	}
}
