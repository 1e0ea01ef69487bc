package deployment

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// layout gives a deployment's nodes and racks the names that a scenario has for them.
type layout struct {
	*Cluster
	zones []string          // the scenario's names
	racks map[string]string // by zone; empty if the brokers have no racks
	// named has the node behind each name, such as broker-1. A combined node has two names.
	named map[string]Node
}

// placeControllers gives the dedicated controllers the zones that a file names.
func (c *Cluster) placeControllers(zones []ControllerZone) error {
	for _, given := range zones {
		i := slices.IndexFunc(c.Nodes, func(n Node) bool { return n.ID == given.ID && !n.IsBroker })
		if i < 0 {
			return fmt.Errorf("the file of commands lists the controller %d, but the cluster has no dedicated controller with that id", given.ID)
		}
		c.Nodes[i].Rack = given.Zone
	}
	return nil
}

// newLayout matches a scenario's zones with the racks: by name where it can, and else in alphabetical order of the racks.
func newLayout(c *Cluster, zones []string) *layout {
	l := &layout{Cluster: c, racks: map[string]string{}, named: map[string]Node{}}
	if slices.ContainsFunc(c.brokers(), func(n Node) bool { return n.Rack == "" }) {
		l.zones = zones[:1]
		return l
	}
	var racks []string
	for _, n := range c.where(func(n Node) bool { return n.Rack != "" }) {
		racks = lists.AppendNew(racks, n.Rack)
	}
	slices.Sort(racks)
	unnamed := lists.Without(racks, zones)
	for _, zone := range zones {
		switch {
		case slices.Contains(racks, zone):
			l.addZone(zone, zone)
		case len(unnamed) > 0:
			l.addZone(zone, unnamed[0])
			unnamed = unnamed[1:]
		}
	}
	for i, rack := range unnamed {
		l.addZone(fmt.Sprint("other-", i+1), rack)
	}
	return l
}

func (l *layout) addZone(zone, rack string) { l.zones, l.racks[zone] = append(l.zones, zone), rack }

// zoneOf returns the scenario's zone of a node. The simulation puts the nth node without a rack into the zones in turn.
func (l *layout) zoneOf(node Node, nth int) string {
	if i := slices.IndexFunc(l.zones, func(zone string) bool { return l.racks[zone] == node.Rack }); i >= 0 {
		return l.zones[i]
	}
	return l.zones[nth%len(l.zones)]
}

// describe returns a scenario's cluster with the deployment's nodes, release and properties. The machines and the network stay as the
// scenario has them, because no request reports them.
func (l *layout) describe(own, imported spec.Cluster) spec.Cluster {
	c := own
	c.Zones, c.Release, c.Metadata, c.Behavior = l.zones, imported.Release, imported.Metadata, imported.Behavior
	c.OffsetsReplicas, c.Brokers.Overrides = nil, nil
	c.Brokers.PerZone, c.Brokers.Count, c.Brokers.Nodes, c.Brokers.Config, c.Brokers.Racks = 0, 0, nil, imported.Brokers.Config, nil
	if len(l.racks) == 0 {
		c.Brokers.Racks = new(false)
	}
	c.Controllers = spec.Controllers{StartTime: own.Controllers.StartTime}
	for i, n := range l.brokers() {
		name := fmt.Sprint("broker-", i+1)
		l.named[name], c.Brokers.Nodes = n, append(c.Brokers.Nodes, l.zoneOf(n, i))
		if n.IsController {
			c.Controllers.CombinedWith = append(c.Controllers.CombinedWith, name)
		}
	}
	for i, n := range l.voters() { // the combined ones come first
		l.named[fmt.Sprint("controller-", i+1)], c.Controllers.Nodes = n, append(c.Controllers.Nodes, l.zoneOf(n, i))
	}
	if len(c.Controllers.Nodes) == 0 {
		c.Controllers.Count = int64(len(own.NodeNames(func(n spec.Node) bool { return n.Controller })))
	}
	return c
}

// fit returns the scenario on the deployment's nodes, with topics and groups of its own.
func (l *layout) fit(s *spec.Scenario, imported spec.Cluster, prefix string) (*spec.Scenario, error) {
	checked := *s
	if checked.Checks.Porcupine > 0 {
		checked.Checks.Porcupine = 1_000_000 // a real run has no smaller share
	}
	fitted, err := checked.OnSharedCluster(l.describe(s.Cluster, imported), prefix)
	if inFile, is := errors.AsType[*yamltree.Error](err); is { // its line is of a text that the user has never seen
		return nil, fmt.Errorf("the scenario does not fit the cluster, which has %d brokers in the zones %s: %s\n  %s",
			len(l.brokers()), strings.Join(l.zones, ", "), inFile.Message, strings.TrimSpace(inFile.Source))
	}
	return fitted, err
}

// compile returns the plan of a fitted scenario, with the deployment's node ids. It lacks the controllers that only the simulation has.
func (l *layout) compile(s *spec.Scenario) *plan.Cluster {
	p := plan.Compile(s).Only()
	p.Nodes = slices.DeleteFunc(p.Nodes, func(n plan.Node) bool {
		_, exists := l.named[n.Name]
		return !exists
	})
	for i := range p.Nodes {
		p.Nodes[i].ID = l.named[p.Nodes[i].Name].ID
	}
	p.Topics = slices.Clone(p.Topics)
	brokers := l.brokers()
	for i := range p.Topics {
		p.Topics[i].Replicas = renumber(s.Topics[i].Replicas, func(number int32) int32 { return brokers[number-1].ID })
	}
	return p
}

func renumber(from spec.Assignment, change func(int32) int32) (to spec.Assignment) {
	for _, replicas := range from {
		changed := make([]int32, len(replicas))
		for i, id := range replicas {
			changed[i] = change(id)
		}
		to = append(to, changed)
	}
	return to
}

// processesOf returns the deployment's nodes behind some of the scenario's.
func (l *layout) processesOf(nodes []plan.Node) (processes []Node) {
	for _, n := range nodes {
		processes = lists.AppendNew(processes, l.named[n.Name])
	}
	return processes
}
