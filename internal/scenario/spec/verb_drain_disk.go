package spec

// DrainDisk is the operator action drain_disk.
type DrainDisk struct{}

func init() {
	defineVerb(&DrainDisk{}, Verb{
		Name: "drain_disk", noun: "drain of a disk", Operator: true, target: required, targets: AtNodes | AtDisks,
		Blocked: ByLostNodes,
		Example: "{ at: 10s, operator: drain_disk, target: { node: broker-1, disk: 1 } }",
		doc: "All replicas on one disk move to the other disks of their broker, each to the disk with the fewest. It lasts until the " +
			"disk is empty. The broker property replica.alter.log.dirs.io.max.bytes.per.second throttles the moves.",
	})
}

func (*DrainDisk) traits(*Event) Trait { return KeepsReplicas | SlowsCleaners | NeedsDisks }

func (*DrainDisk) arrange(g *Generator, e *Event) bool {
	if !g.Scenario.hasSeveralDisks() || !g.chance("drain a disk", 50) {
		return false
	}
	e.At, e.Target = g.millis("drain at", g.From, g.Until), g.oneBroker()
	return g.drawDisk(e)
}
