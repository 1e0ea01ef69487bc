package spec

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// ReplaceDisk is the operator action replace_disk.
type ReplaceDisk struct {
	DownFor time.Duration `key:"down_for" default:"0s" min:"0s" max:"720h" doc:"how long the broker stays down."`
}

func init() {
	defineVerb(&ReplaceDisk{}, Verb{
		Name: "replace_disk", noun: "new disk", Operator: true, target: required, targets: AtNodes | AtDisks,
		Blocked: ByLostNodes,
		Example: "{ at: 10s, operator: replace_disk, target: { node: broker-1, disk: 1 } }",
		doc: "A broker is shut down cleanly, one of its disks is replaced by an empty one, and the broker starts again. A disk fault " +
			"with the same target ends then. It lasts until the broker serves again; the new replicas may still be copying.",
	})
}

func (*ReplaceDisk) traits(*Event) Trait { return Restarts | ReplacesDisk | NeedsDisks }

func (r *ReplaceDisk) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	return l.checkReturn(s, e, r.DownFor, path)
}

// follow replaces a disk that an earlier event has failed.
func (*ReplaceDisk) follow(g *Generator, e, earlier *Event) bool {
	if !earlier.has(HaltsBroker) || !earlier.Target.HasDisk || earlier.Target.Kind != TargetNodes || !g.chance("replace the disk", 50) {
		return false
	}
	e.Target, e.At = earlier.Target, earlier.At+earlier.For/2
	return true
}

func (*ReplaceDisk) arrange(g *Generator, e *Event) bool {
	if !g.Scenario.hasSeveralDisks() || !g.chance("replace a disk", 10) {
		return false
	}
	e.At, e.Target = g.millis("replace at", g.From, g.Until), g.oneBroker()
	return g.drawDisk(e)
}
