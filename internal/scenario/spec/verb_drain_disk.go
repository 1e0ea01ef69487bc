package spec

import "slices"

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
	used := min(g.Scenario.fewestDisks(), g.Scenario.replicasPerBroker())
	e.Target = e.Target.onDisk(g.Dice.Below("disk", max(used, 1)))
	return g.Scenario.fewestDisks() > 1
}

// likelyHits needs a replica on the disk. A broker fills its disks in turn.
func (*DrainDisk) likelyHits(f *forecast, e *Event) bool {
	aimsAtDisk := func(other *Event) bool { return other.Target.HasDisk }
	return e.Target.Disk < f.replicasPerBroker() && !slices.ContainsFunc(f.earlier(), aimsAtDisk)
}

// replicasPerBroker is how many replicas of the topics each broker has at least, if each topic is spread evenly.
func (s *Scenario) replicasPerBroker() (count int64) {
	for i := range s.Topics {
		count += s.Topics[i].Partitions * s.Topics[i].ReplicationFactor / int64(len(s.firstNodes(brokers)))
	}
	return count
}
