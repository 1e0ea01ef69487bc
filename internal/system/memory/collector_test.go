package memory

import "testing"

// Goal: short runs get more garbage between two collections than a long run does.
func TestShortRunsCollectLessOften(t *testing.T) {
	const live = 16 << 20
	long := garbageAllowed(live, live)
	ExpectShortRuns()
	defer shortRunsGarbage.Store(0)
	if short := garbageAllowed(live, live); long != garbageBytes || short <= long || short > shortRunsGarbageMax {
		t.Errorf("%d bytes for a long run, and %d for short runs", long, short)
	}
}
