package spec

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// RestoreBackup is the operator action restore_backup.
type RestoreBackup struct {
	Age time.Duration `key:"age" need:"yes" min:"1s" max:"720h" doc:"the age of the backup."`
}

func init() {
	defineVerb(&RestoreBackup{}, Verb{
		Name: "restore_backup", Operator: true, target: required, targets: AtZones | AtNodes,
		Example: "{ at: 10s, operator: restore_backup, target: { node: broker-1 }, age: 8s }",
		doc:     "The disk of a node is replaced by a backup of the given age. An earlier event must have taken the node down.",
	})
}

func (*RestoreBackup) traits(*Event) Trait { return ReplacesDisk | Instant | Prepared }

func (r *RestoreBackup) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	switch {
	case e.When != "" || e.Within > 0:
		return l.Refuse(path, "restore_backup needs a fixed time for its copy: leave out when and within")
	case r.Age > e.At:
		return l.Refuse(path+"/age", "the backup would be older than the start of the scenario")
	}
	return l.checkDown(s, e, path, "age")
}

func (r *RestoreBackup) follow(g *Generator, e, earlier *Event) bool {
	if !g.whileDown(e, earlier) {
		return false
	}
	r.Age = g.millis("age of the backup", time.Second, e.At)
	return true
}
