package spec

import (
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Expel is the fault expel.
type Expel struct{}

func init() {
	defineVerb(&Expel{}, Verb{
		Name: "expel", noun: "eviction", target: required, targets: AtNodes | AtClients,
		Example: "{ at: 10s, fault: expel, target: program }",
		doc: "Instances of your own program lose their places in their groups and keep running, " +
			"as when a handler outlasts max.poll.interval.ms.",
	})
}

func (*Expel) traits(*Event) Trait { return NeedsOwnProgram | KeepsReplicas }

func (*Expel) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	if !s.IsProgram(&e.Target) {
		return l.Refuse(path+"/target", "expel needs your own program as its target; for consumers of the workload, use slow_application")
	}
	return nil
}
