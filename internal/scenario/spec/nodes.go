package spec

import "fmt"

// Node is one simulated machine.
type Node struct {
	Name       string // broker-1, controller-1
	ID         int32  // node.id: brokers from 1, controllers from 1001
	Zone       string
	Controller bool
	AddedBy    int // 1 + the index of the event that adds it; 0: it is there from the start
}

// controllerIDBase keeps the ids of controllers apart from those of brokers.
const controllerIDBase = 1000

// Nodes lists the machines: brokers by id, and then controllers by id. Of each,
// those that the timeline adds come last.
func (c *Cluster) Nodes() []Node {
	var out []Node
	broker := func(zone string, addedBy int) {
		id := len(out) + 1
		out = append(out, Node{Name: fmt.Sprintf("broker-%d", id), ID: int32(id), Zone: zone, AddedBy: addedBy})
	}
	for _, zone := range placement(c.Zones, c.Brokers.PerZone, c.Brokers.Count, c.Brokers.Nodes) {
		broker(zone, 0)
	}
	for _, added := range c.Brokers.Added {
		broker(added.Zone, added.Event+1)
	}
	brokerCount := len(out)
	controller := func(zone string, addedBy int) {
		n := len(out) - brokerCount + 1
		name := fmt.Sprintf("controller-%d", n)
		out = append(out, Node{Name: name, ID: int32(controllerIDBase + n), Zone: zone, Controller: true, AddedBy: addedBy})
	}
	for _, zone := range placement(c.Zones, c.Controllers.PerZone, c.Controllers.Count, c.Controllers.Nodes) {
		controller(zone, 0)
	}
	for _, added := range c.Controllers.Added {
		controller(added.Zone, added.Event+1)
	}
	return out
}

// brokerCount is how many brokers there are at the start.
func (c *Cluster) brokerCount() int64 {
	return c.Brokers.PerZone*int64(len(c.Zones)) + c.Brokers.Count + int64(len(c.Brokers.Nodes))
}

// placement gives the zone of each node: listed, zone after zone, or in turn.
func placement(zones []string, perZone, count int64, listed []string) []string {
	out := append([]string(nil), listed...)
	for _, zone := range zones {
		for range perZone {
			out = append(out, zone)
		}
	}
	for i := range count {
		out = append(out, zones[int(i)%len(zones)])
	}
	return out
}

// ClientZone is the zone of the client with this index in a group of clients.
func (c *Cluster) ClientZone(zone string, index int) string {
	if zone != "" {
		return zone
	}
	return c.Zones[index%len(c.Zones)]
}
