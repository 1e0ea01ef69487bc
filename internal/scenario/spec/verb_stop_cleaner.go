package spec

import (
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// StopCleaner is the fault stop_cleaner.
type StopCleaner struct{}

func init() {
	defineVerb(&StopCleaner{}, Verb{
		Name: "stop_cleaner", noun: "stop of the log cleaner", lasts: optional, target: required, targets: AtZones | AtNodes,
		Odds:    Odds{Scopes: Unrestricted, Weight: 1, Aims: AtNodes},
		Example: "{ at: 10s, for: 8s, fault: stop_cleaner, target: brokers }",
		doc: "The log cleaner of brokers dies, so their compacted topics grow. It comes back after 'for' or, without that key, " +
			"when the broker restarts.",
	})
}

func (*StopCleaner) traits(*Event) Trait { return KeepsReplicas | NeedsProcess | Permanent }

func (*StopCleaner) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	return l.refuseControllers(s, e, path)
}

func (*StopCleaner) draw(g *Generator, e *Event) bool {
	return g.Scenario.parties(&e.Target)&brokers != 0
}

func (*StopCleaner) likelyHits(f *forecast, e *Event) bool {
	all := f.firstNodes(brokers)
	return f.stoppedAmong(all, 0)+f.brokersOutside(&e.Target) < len(all)
}
