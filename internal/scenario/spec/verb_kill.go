package spec

import (
	"slices"
	"time"
)

// Kill is the fault kill.
type Kill struct {
	RestartAfter time.Duration `key:"restart_after" default:"0s" min:"0s" max:"720h" doc:"restart the node after this long; the same as 'for'."`
}

func init() {
	defineVerb(&Kill{}, Verb{
		Name: "kill", noun: "crash", lasts: optional, target: required, targets: AtZones | AtNodes | AtClients,
		Odds:    Odds{Scopes: everyScope, Weight: 6, Aims: AtNodes | AtClients},
		Example: "{ at: 10s, for: 8s, fault: kill, target: { leader_of: orders/0 } }",
		doc: "Processes end at once; what they wrote survives in the page cache. A killed consumer does not leave its group. A " +
			"killed producer loses its unsent records and never learns the outcome of those in flight. Without 'for' or " +
			"'restart_after' they stay down.",
	})
}

func (*Kill) traits(*Event) Trait { return TakesDown | Permanent }

func (k *Kill) draw(g *Generator, e *Event) bool {
	k.RestartAfter = g.downtime(e)
	return true
}

// downtime is the length of an event that takes nodes down. Sometimes it takes one broker for good instead, if every
// topic has a replica to spare: where the only copy is gone, nothing can be read and nothing is proved.
func (g *Generator) downtime(e *Event) time.Duration {
	single := func(t Topic) bool { return t.ReplicationFactor == 1 }
	if g.freely("for good", 8) && !slices.ContainsFunc(g.Scenario.Topics, single) {
		e.Target = g.oneBroker()
		e.For = 0
	}
	return e.For
}
