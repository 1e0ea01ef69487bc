package real

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/run/real/shorten"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Limits say how long a stretch of a scenario lasts in a shortened one, unless a timeout or a threshold needs more.
type Limits struct {
	Quiet time.Duration // a stretch in which no fault is active and no consumer stalls
	Fault time.Duration // any other
}

// DefaultLimits leave room for a session to end and an election to follow.
func DefaultLimits() Limits { return Limits{Quiet: 15 * time.Second, Fault: 30 * time.Second} }

// Shorten returns the scenario with its long stretches cut to the limits, and a note that says what has changed. Both
// worlds then run what is returned. A fault or stall that outlasted a timeout still does, and every guarantee and every
// threshold that remains means what it did. If nothing can be cut, it returns the scenario itself, with a note unless
// that is short enough anyway.
func Shorten(s *spec.Scenario, l Limits) (short *spec.Scenario, note string) {
	return shorten.Scenario(s, shorten.Limits(l))
}
