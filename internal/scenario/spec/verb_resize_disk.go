package spec

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// ResizeDisk is the operator action resize_disk.
type ResizeDisk struct {
	Capacity Size `key:"capacity" need:"yes" min:"1kB" max:"1PiB" doc:"the new size of each disk."`
}

func init() {
	defineVerb(&ResizeDisk{}, Verb{
		Name: "resize_disk", noun: "larger disk", Operator: true, target: required, targets: AtZones | AtNodes,
		Example: "{ at: 10s, operator: resize_disk, target: brokers, capacity: 2TB }",
		doc: "Disks get a larger capacity, and keep their files. A broker that a full disk has halted comes back with its next restart. " +
			"It lasts until the brokers serve.",
		Blocked: ByLostNodes,
	})
}

func (*ResizeDisk) traits(*Event) Trait { return KeepsReplicas | Repairs }

func (r *ResizeDisk) check(l *loader, s *Scenario, _ *Event, path string) *yamltree.Error {
	overridden := slices.ContainsFunc(s.Cluster.Brokers.Overrides, func(o Override) bool { return o.Disks.Capacity != nil })
	if s.Cluster.Disks.Capacity == 0 && !overridden {
		return l.Refuse(path+"/capacity", "the disks have no limit; set their first size in cluster.disks.capacity")
	}
	return nil
}

func (r *ResizeDisk) scale(n Scale) { divide(&r.Capacity, n, 1) }

func (r *ResizeDisk) arrange(g *Generator, e *Event) bool {
	if !g.chance("resize", 10) {
		return false
	}
	disks := &g.Scenario.Cluster.Disks
	disks.Capacity = cmp.Or(disks.Capacity, 1<<40)
	r.Capacity = 2 * disks.Capacity
	e.At = g.millis("resize at", g.From, g.Until)
	e.Target = g.oneBroker()
	return true
}
