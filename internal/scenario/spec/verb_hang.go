package spec

import (
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Hang is the fault hang.
type Hang struct {
	Followers bool `key:"followers" default:"false" doc:"the requests of other brokers wait too, so the broker drops its followers from its ISRs."`
}

func init() {
	defineVerb(&Hang{}, Verb{
		Name: "hang", lasts: required, target: required, targets: AtZones | AtNodes,
		Odds:    Odds{Scopes: Budgeted | Unrestricted, Weight: 1, Aims: AtNodes, OnRequest: true},
		Example: "{ at: 10s, for: 8s, fault: hang, target: { leader_of: orders/0 } }",
		doc: "Brokers accept connections and send heartbeats, but serve no client, as when their request handlers are stuck or " +
			"their heap is nearly full. The controller does not fence them, so they keep their partitions. The requests run at the end.",
	})
}

func (*Hang) traits(*Event) Trait { return NeedsProcess }

func (*Hang) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	return l.refuseControllers(s, e, path)
}

func (*Hang) draw(g *Generator, e *Event) bool { return g.Scenario.parties(&e.Target)&brokers != 0 }

func (*Hang) likelyHits(f *forecast, e *Event) bool {
	return e.For >= trafficGap && f.carriesLoad() && !f.isCut() && f.servesClients(&e.Target)
}
