package live

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/run/program/seeded/stacks"
)

// Goal: a wait stops a bubble's clock unless it is durable, and is no hang while another goroutine can still end it.
func TestStoppersOfClock(t *testing.T) {
	sleeping, locked := stacks.Goroutine{State: "sleep", IsDurable: true}, stacks.Goroutine{State: "sync.Mutex.Lock"}
	for name, c := range map[string]struct {
		bubble []stacks.Goroutine
		want   int
	}{
		"asleep":                 {[]stacks.Goroutine{sleeping}, 0},
		"a lock":                 {[]stacks.Goroutine{sleeping, locked}, 1},
		"a channel from outside": {[]stacks.Goroutine{{State: "chan receive"}}, 1},
		"its holder computes":    {[]stacks.Goroutine{locked, {State: "running"}}, 0},
	} {
		if got := stoppersOfClock(c.bubble); len(got) != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
