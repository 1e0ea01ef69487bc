package spec

import (
	"slices"

	lin "github.com/windtunnel/windtunnel/linearizability"
)

// FitExpectations removes the expectations that the loader would refuse after a change of the timeline.
func (s *Scenario) FitExpectations() {
	x := &s.Expect
	// Some timelines exceed what a guarantee is promised for, such as a power loss of every replica. They must run all
	// the same: expect.loss then reports what is lost.
	guarantees := append(s.Claims(0), s.NoPhantomReads())
	x.Safety = slices.DeleteFunc(slices.Clone(x.Safety), func(name string) bool {
		return slices.ContainsFunc(guarantees, func(c lin.Claim) bool { return c.Name == name && !c.Made })
	})
	if len(s.Timeline) == 0 {
		x.AfterHeal, x.Recovery = nil, 0
		x.Thresholds = slices.DeleteFunc(slices.Clone(x.Thresholds), func(a Assertion) bool { return a.Metric == "recovery_time" })
	}
	if x.Recovery == 0 && !slices.ContainsFunc(s.Timeline, func(e Event) bool { return e.Lasts() }) {
		x.DuringFault = nil
	}
}
