package spec

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// placedEvent is an event of the file in the cluster whose driver runs it.
type placedEvent struct {
	number int // in the file
	// entry is the event without the names of clusters. It is nil for a shared event, which no one cluster can check: a
	// failover, a fault of a mirror, or a fault of the network between clusters.
	entry *yamltree.Node
	moved []string // by a failover
}

// placeEvents goes through the timeline in the order of time, because a failover changes where a client's faults belong.
func (d *division) placeEvents() *yamltree.Error {
	order := make([]int, len(d.file.Timeline))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(d.file.Timeline[a].At, d.file.Timeline[b].At) })
	for _, number := range order {
		if err := d.placeEvent(number, fmt.Sprintf("timeline[%d]", number)); err != nil {
			return err
		}
	}
	for _, c := range d.clusters {
		slices.SortFunc(c.events, func(a, b placedEvent) int { return a.number - b.number })
	}
	return nil
}

func (d *division) placeEvent(number int, path string) *yamltree.Error {
	e := &d.file.Timeline[number]
	for _, reference := range [][2]string{{e.Cluster, "/cluster"}, {e.Target.Cluster, "/target/value"}, {e.To().Cluster, "/to/value"}} {
		if err := d.knownCluster(d.file, reference[0], path+reference[1]); reference[0] != "" && err != nil {
			return err
		}
	}
	if e.has(MovesClients) {
		return d.placeFailover(number, path)
	}
	if e.has(DeletesTopic) {
		return d.Refuse(path+"/operator", e.Verb()+" is not simulated with several clusters")
	}
	if strings.HasPrefix(e.Target.Text, mirrorTarget) && !d.isMirror(e.Target.Clients[0]) {
		return d.Unknown(d.At(path+"/target/value"), "mirror", e.Target.Clients[0], d.file.mirrorNames())
	}
	if zones := append(slices.Clip(e.Zones()), e.Target.Zone); slices.ContainsFunc(zones, d.namesZoneAndCluster) {
		return d.Refuse(path, "this zone has the name of a cluster; write a zone as CLUSTER/ZONE, and clusters under between or cluster")
	}
	named := d.clustersOf(e)
	topic := cmp.Or(e.Topic(), e.Target.Topic, topicOf(e.Partition()), cmp.Or(e.Topics()...))
	in := cmp.Or(append(named, d.clusterOfTopic(topic), d.clusters[0])...)
	sides := slices.Concat(append(slices.Clip(e.Between()), e.Zones())...)
	splitsCluster := e.Target.Kind == TargetCluster && e.has(CutsNetwork) && As[Partition](e.Action).Shape != ""
	shared := len(named) > 1 && len(sides) > 0 || splitsCluster ||
		slices.ContainsFunc(slices.Concat(sides, e.Target.Clients), func(name string) bool { return d.isMirror(name) || d.cluster(name) != nil })
	switch {
	case len(named) > 1 && len(sides) == 0:
		return d.Refuse(path, fmt.Sprintf("this event is about both %s and %s; write one event for each cluster", named[0].Name, named[1].Name))
	case shared:
		in.shared = append(in.shared, placedEvent{number: number})
	default:
		in.events = append(in.events, placedEvent{number: number, entry: d.localEntry(e, d.At(path))})
	}
	return nil
}

func (d *division) placeFailover(number int, path string) *yamltree.Error {
	e := &d.file.Timeline[number]
	if e.To().Kind != TargetCluster {
		return d.Refuse(path+"/to", "fail_over needs the key \"to\" with the name of a cluster: "+yamltree.ListNames(d.file.clusterNames()))
	}
	moved, err := d.moveClients(e, path)
	to := d.cluster(e.To().Cluster)
	to.shared = append(to.shared, placedEvent{number: number, moved: moved})
	return err
}

func (d *division) isMirror(name string) bool { return slices.Contains(d.file.mirrorNames(), name) }

func (d *division) namesZoneAndCluster(name string) bool {
	return d.cluster(name) != nil && d.firstCluster(func(c *clusterDraft) bool { return slices.Contains(c.Zones, name) }) != nil
}

// unambiguous replaces a cluster that has the name of a zone by all its zones, because a driver looks for a zone first.
func (d *division) unambiguous(sides [][]string) (out [][]string) {
	for _, side := range sides {
		var names []string
		for _, name := range side {
			if d.namesZoneAndCluster(name) {
				names = append(names, below(name, d.cluster(name).Zones)...)
			} else {
				names = append(names, name)
			}
		}
		out = append(out, names)
	}
	return out
}

// clustersOf lists the clusters that the names in an event belong to.
func (d *division) clustersOf(e *Event) (list []*clusterDraft) {
	names := slices.Concat(append(slices.Clip(e.Between()), e.Zones())...)
	for _, t := range []*Target{&e.Target, e.From(), e.To()} {
		names = slices.Concat(names, t.Nodes, t.Clients, []string{t.Cluster, t.Zone})
	}
	found := []*clusterDraft{d.cluster(e.Cluster)}
	for _, name := range names {
		found = append(found, d.clusterOfName(name))
	}
	keys := As[ResetOffsets](e.Action)
	for _, name := range []string{e.Topic(), e.Partition(), e.Target.Topic, e.Target.Group, keys.Group} {
		c, _ := d.unqualified(name)
		found = append(found, c)
	}
	for _, c := range d.clients {
		if cmp.Or(found...) == nil && c.group != "" && c.group == cmp.Or(keys.Group, e.Target.Group) {
			found = append(found, c.current())
		}
	}
	for _, c := range found {
		if c != nil && !slices.Contains(list, c) {
			list = append(list, c)
		}
	}
	return list
}

// clusterOfName is the cluster of a zone, a node, a client or a mirror; nil if the name does not tell.
func (d *division) clusterOfName(name string) *clusterDraft {
	if at := slices.Index(d.file.mirrorNames(), name); at >= 0 {
		name = d.file.Mirrors[at].Zone
	}
	if c, _ := d.unqualified(name); cmp.Or(c, d.cluster(name)) != nil {
		return cmp.Or(c, d.cluster(name))
	}
	for _, c := range d.clients {
		if areOf([]string{name}, c.name, c.count) {
			return c.current()
		}
	}
	withZone := slices.DeleteFunc(slices.Clone(d.clusters), func(c *clusterDraft) bool { return !slices.Contains(c.Zones, name) })
	if len(withZone) == 1 {
		return withZone[0]
	}
	return nil
}

// unqualified divides a name such as main/broker-1. The cluster is nil for any other name, such as the partition main/0.
func (d *division) unqualified(name string) (*clusterDraft, string) {
	prefix, rest, _ := strings.Cut(name, "/")
	if c := d.cluster(prefix); c != nil && (strings.Trim(rest, "0123456789") != "" || slices.Contains(c.Zones, rest)) {
		return c, rest
	}
	return nil, name
}

// localEntry writes an event as a file with only its cluster would.
func (d *division) localEntry(e *Event, entry *yamltree.Node) *yamltree.Node {
	if e.Target.Kind == TargetCluster {
		entry = entry.With("target", entry.Get("target").WithText("all"))
	}
	return d.withLocalNames(entry)
}

func (d *division) withLocalNames(n *yamltree.Node) *yamltree.Node {
	out := *n
	_, out.Text = d.unqualified(n.Text)
	out.Values = nil
	for _, value := range n.Values {
		out.Values = append(out.Values, d.withLocalNames(value))
	}
	return &out
}

// checkSharedEvents checks the events that no part has checked, and adds them to the parts.
func (d *division) checkSharedEvents() *yamltree.Error {
	for i, c := range d.clusters {
		part := d.parts[i]
		part.Part.Shared = len(c.shared)
		for _, placed := range c.shared {
			e, path := &d.file.Timeline[placed.number], fmt.Sprintf("timeline[%d]", placed.number)
			d.Report(path, d.checkSharedEvent(e, path))
			own := *e
			own.SetBetween(d.unambiguous(e.Between()))
			if placed.moved != nil {
				own.Target = Target{Kind: TargetClients, Clients: placed.moved, Text: strings.Join(placed.moved, ", ")}
			}
			part.Timeline = append(part.Timeline, own)
			part.Part.Events = append(part.Part.Events, placed.number)
		}
	}
	return nil
}

func (d *division) checkSharedEvent(e *Event, path string) *yamltree.Error {
	e.Line = d.At(path).Line
	if (e.Fault == "") == (e.Operator == "") {
		return d.Refuse(path, `an event needs either the key "fault" or the key "operator"`)
	}
	v := FindVerb(e.Verb())
	err := cmp.Or(d.checkKeys(d.file, e, v, path), d.checkSpan(d.file, e, v, path), d.checkReturn(d.file, e, e.DownFor(), path))
	if err != nil {
		return err
	}
	if e.Target.Kind == TargetClients && !e.has(MovesClients) {
		if len(lists.Without(e.Target.Clients, d.file.mirrorNames())) > 0 || v.targets&AtClients == 0 || !hitsMirrors(e.Action) {
			return d.Refuse(path+"/target", "mirrors, without other clients, can be the target of kill, pause, restart, partition and "+
				"reset_connections; a cluster is { cluster: NAME }")
		}
	}
	if len(e.Zones()) == 2 && len(e.Between()) == 0 { // the same as between, which is where clusters' names are understood
		d.SetPlace(path+"/between[0]", d.At(path+"/zones[0]"))
		d.SetPlace(path+"/between[1]", d.At(path+"/zones[1]"))
		e.SetBetween([][]string{e.Zones()[:1], e.Zones()[1:]})
		Edit[LinkFault](&e.Action).Zones = nil
		return d.checkSides(e, path)
	}
	sides := e.Between()
	e.SetBetween(nil) // the verb knows only the names of one cluster
	err = d.checkVerb(d.file, e, v, path)
	e.SetBetween(sides)
	if err != nil {
		return err
	}
	return d.checkSides(e, path)
}

func hitsMirrors(a Action) bool {
	switch a.(type) {
	case *Kill, *Pause, *Restart, *Partition, *ResetConnections:
		return true
	}
	return false
}

// checkSides gives the zones of a fault between clusters their full names.
func (d *division) checkSides(e *Event, path string) *yamltree.Error {
	known := slices.Concat(d.file.clusterNames(), d.file.mirrorNames(), d.file.Workload.clients())
	for _, c := range d.clusters {
		known = append(known, below(c.Name, c.Zones)...)
		for _, node := range c.Nodes() {
			known = append(known, c.Name+"/"+node.Name)
		}
	}
	for i, side := range e.Between() {
		for k, name := range side {
			place := d.At(d.item(fmt.Sprintf("%s/between[%d]", path, i), k))
			if c := d.clusterOfName(name); c != nil && !slices.Contains(known, name) && slices.Contains(c.Zones, name) {
				side[k] = c.Name + "/" + name
			}
			if !slices.Contains(known, side[k]) {
				return d.Unknown(place, "cluster, mirror, client, zone or node", name, known)
			}
			if i > 0 && slices.Contains(e.Between()[0], side[k]) {
				return d.FailAt(place, "this name is in both sets")
			}
		}
	}
	return nil
}
