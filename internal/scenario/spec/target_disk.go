package spec

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// diskKey stands beside the key of a target that names nodes.
const diskKey = "disk"

const diskTargetDoc = "`{ node: broker-2, disk: 1 }` is one disk of a broker with several (`disks.count`), counted from 0. " +
	"The key `disk` can stand beside any key that names brokers, as in `{ role: one, disk: 1 }`. " +
	"See [several disks](../reference/log-directories.md)."

// LogDirOf returns the log directory on a disk of a simulated broker with several.
func LogDirOf(disk int64) string { return "/var/lib/kafka/data-" + strconv.FormatInt(disk, 10) }

// HitsDisk reports whether the target includes a disk of its nodes.
func (t *Target) HitsDisk(disk int) bool { return !t.HasDisk || t.Disk == int64(disk) }

// onDisk returns the target narrowed to one disk.
func (t Target) onDisk(disk int64) Target {
	t.Disk, t.HasDisk, t.Text = disk, true, fmt.Sprintf("disk %d of %s", disk, t.Text)
	return t
}

func decodeDiskTarget(d *yamltree.Decoder, n *yamltree.Node, path string, out *Target) *yamltree.Error {
	value := n.Get(diskKey)
	disk, err := strconv.ParseInt(value.Text, 10, 32)
	if value.Kind != yamltree.Scalar || err != nil || disk < 0 {
		return d.FailAt(value, "disk must be a whole number; the first disk of a broker is 0")
	}
	if len(n.Keys) != 2 {
		return d.FailAt(n, "a disk needs one other key that names its broker, such as { node: broker-1, disk: 1 }")
	}
	d.SetPlace(path+"/"+diskKey, value)
	other := slices.IndexFunc(n.Values, func(v *yamltree.Node) bool { return v != value })
	nodes := *n
	nodes.Keys, nodes.Values = n.Keys[other:other+1], n.Values[other:other+1]
	if err := decodeNodeTarget(d, &nodes, path, out); err != nil {
		return err
	}
	*out = out.onDisk(disk)
	return nil
}

func encodeDiskTarget(t Target) *yamltree.Node {
	t.HasDisk = false
	out := encodeTarget(t)
	if out.Kind == yamltree.Scalar {
		word := out
		out = &yamltree.Node{Kind: yamltree.Mapping}
		out.Add("role", word)
	}
	out.Add(diskKey, yamltree.Text(strconv.FormatInt(t.Disk, 10)))
	return out
}

// checkDisk refuses a disk that the verb cannot aim at, or that a broker of the target lacks.
func (l *loader) checkDisk(s *Scenario, e *Event, v *Verb, path string) *yamltree.Error {
	t, place := &e.Target, path+"/target/"+diskKey
	switch {
	case e.From().HasDisk || e.To().HasDisk, t.HasDisk && v.targets&AtDisks == 0:
		return l.Refuse(path, v.Name+" affects whole nodes: remove the key disk")
	case !t.HasDisk && e.has(NeedsDisks):
		return l.Refuse(path+"/target", v.Name+" needs one disk as its target, such as { node: broker-1, disk: 1 }")
	case !t.HasDisk:
		return nil
	case slices.Contains([]TargetKind{TargetActiveController, TargetControllers, TargetAll, TargetZone}, t.Kind):
		return l.Refuse(place, "only a broker has several log directories, and this target can include a controller: name brokers")
	}
	for _, n := range s.Cluster.Nodes() {
		isNamed := slices.Contains(t.Nodes, n.Name)
		if !isNamed && (t.Kind == TargetNodes || n.Controller) {
			continue
		}
		switch count := max(s.Cluster.Machine(n).Disks.Count, 1); {
		case n.Controller:
			return l.Refuse(place, "only a broker has several log directories: remove the key disk")
		case count == 1:
			return l.Refuse(place, n.Name+" has one disk: set cluster.disks.count, or remove the key disk")
		case t.Disk >= count:
			return l.Refuse(place, fmt.Sprintf("%s has the disks 0 to %d", n.Name, count-1))
		}
	}
	return nil
}

func (s *Scenario) hasSeveralDisks() bool {
	return slices.ContainsFunc(s.Cluster.Nodes(), func(n Node) bool { return !n.Controller && s.Cluster.Machine(n).Disks.Count > 1 })
}

// fewestDisks is how many disks every broker has at least.
func (s *Scenario) fewestDisks() int64 {
	fewest := int64(math.MaxInt64)
	for _, n := range s.Cluster.Nodes() {
		if !n.Controller {
			fewest = min(fewest, max(s.Cluster.Machine(n).Disks.Count, 1))
		}
	}
	return fewest
}

// drawDisk narrows a target of brokers to one of their disks, and reports whether it could.
func (g *Generator) drawDisk(e *Event) bool {
	count := g.Scenario.fewestDisks()
	switch t := &e.Target; t.Kind {
	case TargetNodes:
		if len(lists.Without(t.Nodes, g.nodes(brokers))) > 0 {
			return false
		}
	case TargetLeaderOf, TargetFollowerOf, TargetCoordinatorOf, TargetRandom, TargetOne, TargetMinority, TargetMajority, TargetBrokers:
	default:
		return false
	}
	if count > 1 {
		e.Target = e.Target.onDisk(g.Dice.Below("disk", count))
	}
	return count > 1
}
