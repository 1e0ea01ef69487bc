package spec

import (
	"slices"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// DependencyFault is the fault dependency.
type DependencyFault struct {
	Name   string `key:"name" need:"yes" doc:"the dependency, as under program.dependencies."`
	Effect string `key:"effect" need:"yes" enum:"refuse|hang|cut|http_503" doc:"see [the effects](../services/program-drills.md#make-a-database-or-a-service-fail)."`

	EachExchange bool `key:"each_exchange" default:"false" doc:"a cut goes on until it has hit each exchange of a record's work."`
}

func init() {
	defineVerb(&DependencyFault{}, Verb{
		Name: "dependency", noun: "failure of a dependency", lasts: required,
		Example: "{ at: 10s, for: 3s, fault: dependency, name: db, effect: refuse }",
		doc:     "A database or a service of your own program fails. In a timeline, 'for' counts from the first request that the fault meets.",
	})
}

func (*DependencyFault) traits(*Event) Trait { return NeedsOwnProgram | KeepsReplicas }

func (d *DependencyFault) check(l *loader, s *Scenario, _ *Event, path string) *yamltree.Error {
	if names := s.Program.dependencyNames(); !slices.Contains(names, d.Name) {
		return l.Refuse(path+"/name", "no dependency has this name; declare the dependency first", nearest(d.Name, names))
	}
	if d.EachExchange && d.Effect != "cut" {
		return l.Refuse(path+"/each_exchange", "only the effect cut has this key; remove it")
	}
	return nil
}
