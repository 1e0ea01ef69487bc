package swarm

import (
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// aim draws a target for a verb.
func (d *drawer) aim(v *spec.Verb) spec.Target {
	switch can := v.Odds.Aims; {
	case can == spec.AtZones:
		return spec.Target{Kind: spec.TargetZone, Zone: d.livingZone()}
	case can&spec.AtClients != 0 && d.dice().Chance("clients", 15):
		return d.clients()
	}
	return d.target()
}

// clients draws all clients of a name, or one of them.
func (d *drawer) clients() spec.Target {
	var names []string
	for _, p := range d.s.Workload.Producers {
		names = append(names, p.Name, p.Name+"-1")
	}
	for _, c := range d.s.Workload.Consumers {
		names = append(names, c.Name, c.Name+"-1")
	}
	return spec.Target{Kind: spec.TargetClients, Clients: []string{pick(d, "clients", names...)}}
}

// target draws any target that the vocabulary has and this cluster allows.
func (d *drawer) target() spec.Target {
	kind := pick(d, "target", spec.TargetLeaderOf, spec.TargetNodes, spec.TargetFollowerOf, spec.TargetOne,
		spec.TargetActiveController, spec.TargetZone, spec.TargetRandom, spec.TargetCoordinatorOf,
		spec.TargetMinority, spec.TargetMajority, spec.TargetPrimaries, spec.TargetBrokers,
		spec.TargetControllers, spec.TargetAll)
	t := spec.Target{Kind: kind}
	switch kind {
	case spec.TargetNodes:
		for _, name := range d.nodes() {
			if len(t.Nodes) == 0 || d.number("another", 0, 4) == 4 {
				t.Nodes = append(t.Nodes, name)
			}
		}
		skip := d.number("skip", 0, len(d.nodes())-1)
		if len(t.Nodes) == 1 {
			t.Nodes[0] = d.nodes()[skip]
		}
	case spec.TargetLeaderOf, spec.TargetFollowerOf:
		topic := d.topic("event topic")
		t.Topic, t.Partition = topic.Name, int32(d.number("event partition", 0, int(topic.Partitions)-1))
		if topic.ReplicationFactor == 1 {
			t.Kind = spec.TargetLeaderOf
		}
	case spec.TargetZone:
		t.Zone = d.livingZone()
	case spec.TargetRandom:
		t.Count = int64(d.number("count", 1, d.brokers()))
	case spec.TargetCoordinatorOf:
		if len(d.s.Workload.Consumers) == 0 {
			return spec.Target{Kind: spec.TargetOne}
		}
		t.Group = d.s.Workload.Consumers[d.number("group", 0, len(d.s.Workload.Consumers)-1)].Group
	case spec.TargetMinority:
		if d.brokers() < 3 { // no minority of one or two
			t.Kind = spec.TargetOne
		}
	}
	return t
}

func (d *drawer) nodes() []string {
	var out []string
	for _, node := range d.s.Cluster.Nodes() {
		if node.AddedBy == 0 {
			out = append(out, node.Name)
		}
	}
	return out
}

// livingZone draws a zone in which there are nodes: a fault of another hits nobody.
func (d *drawer) livingZone() string {
	var zones []string
	for _, node := range d.s.Cluster.Nodes() {
		zones = lists.AppendNew(zones, node.Zone)
	}
	return pick(d, "zone", zones...)
}
