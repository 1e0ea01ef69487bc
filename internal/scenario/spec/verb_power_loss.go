package spec

import "time"

// PowerLoss is the fault power_loss.
type PowerLoss struct {
	RestartAfter time.Duration `key:"restart_after" default:"0s" min:"0s" max:"720h" doc:"restart the node after this long; the same as 'for'."`
}

func init() {
	defineVerb(&PowerLoss{}, Verb{
		Name: "power_loss", lasts: optional, target: required, targets: AtZones | AtNodes,
		Odds:    Odds{Scopes: everyScope, Weight: 5, Aims: AtNodes},
		Example: "{ at: 10s, for: 8s, fault: power_loss, target: { node: broker-1 } }",
		doc:     "Machines lose power; unsynced data is gone. Without 'for' or 'restart_after' they stay down.",
	})
}

func (*PowerLoss) traits(*Event) Trait { return TakesDown | LosesPower | Permanent }

func (p *PowerLoss) draw(g *Generator, e *Event) bool {
	p.RestartAfter = g.downtime(e)
	return true
}
