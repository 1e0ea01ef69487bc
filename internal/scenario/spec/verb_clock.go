package spec

import (
	"cmp"
	"fmt"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// ClockFault is the fault clock.
type ClockFault struct {
	Bump   time.Duration `key:"bump" need:"one" once:"yes" default:"0s" min:"-720h" max:"720h" doc:"moves the wall clock forward, or back if negative, permanently."`
	Strobe time.Duration `key:"strobe" need:"one" default:"0s" min:"0s" max:"720h" doc:"makes the wall clock jump back and forth by this much during the fault."`
	Period time.Duration `key:"period" default:"1s" min:"1ms" max:"1h" doc:"how often it jumps."`
	Drift  time.Duration `key:"drift" need:"one" default:"0s" min:"-500ms" max:"500ms" doc:"the wall clock and monotonic time gain this much each second, or lose it if negative. All timeouts of the node shorten or lengthen accordingly."`
}

func init() {
	defineVerb(&ClockFault{}, Verb{
		Name: "clock", noun: "clock fault", lasts: optional, target: required, targets: AtZones | AtNodes | AtClients,
		Odds:    Odds{Scopes: Budgeted | Unrestricted, Weight: 1, Aims: AtNodes, OnRequest: true},
		Example: "{ at: 10s, for: 8s, fault: clock, target: { node: broker-1 }, drift: 50ms }",
		doc:     "The wall clock jumps, and monotonic time does not; or both run fast or slow. A producer stamps its records with its wall clock.",
	})
}

func (c *ClockFault) traits(*Event) Trait {
	return NeedsProcess | SetsClock | when(c.Bump != 0, AwaitsProcess)
}

func (c *ClockFault) check(l *loader, _ *Scenario, e *Event, path string) *yamltree.Error {
	given := l.given(path, "bump", "strobe", "drift")
	switch {
	case len(given) > 1:
		return l.Refuse(path+"/"+given[1], given[0]+" and "+given[1]+" cannot be used together; write two events")
	case c.Bump == 0 && c.Strobe == 0 && c.Drift.Truncate(time.Microsecond) == 0:
		return l.Refuse(path, "clock has no effect: the jump is zero and the drift is below 1us a second")
	case (c.Bump == 0) != (e.For > 0):
		return l.Refuse(path, "strobe and drift need 'for'; bump happens once and does not take 'for'")
	case l.Has(path+"/period") && c.Strobe == 0:
		return l.Refuse(path+"/period", "period applies only to strobe")
	}
	return nil
}

// misses says why a clock never jumps.
func (c *ClockFault) misses(_ *Scenario, e *Event) (key, why string) {
	if c.Strobe > 0 && c.Period >= e.For {
		return "", fmt.Sprintf("the first jump would come after %s, when the fault is over; use a shorter period", c.Period)
	}
	return "", ""
}

// clocksOff bounds by how much the clocks differ that faults set: what is so old by one
// of them may be new by another.
func (s *Scenario) clocksOff() (d time.Duration) {
	for e, c := range eventsOf[*ClockFault](s) {
		d += c.Bump.Abs() + c.Strobe + time.Duration(float64(c.Drift.Abs())*e.For.Seconds())
	}
	return d
}

func (c *ClockFault) draw(g *Generator, e *Event) bool {
	switch {
	case g.freely("bump", 50):
		e.For = 0
		c.Bump = cmp.Or(g.millis("bump", -30*time.Second, 30*time.Second), time.Millisecond)
		if g.chance("days", 50) {
			c.Bump *= 86_400 // up to 30 days: beyond retention, and beyond the timestamps that brokers accept
		}
	case g.freely("any drift", 50):
		const ofGoodClocks = 50 * time.Microsecond
		c.Drift = cmp.Or(g.millis("drift", -500*time.Millisecond, 500*time.Millisecond), ofGoodClocks)
	default:
		c.Drift = pick[time.Duration](g, "drift", -300, -50, 50, 300) * time.Millisecond
	}
	return true
}
