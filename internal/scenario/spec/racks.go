package spec

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// HasRacks reports whether the controller knows the zones when it places replicas.
func (c *Cluster) HasRacks() bool { return c.Brokers.Racks == nil || *c.Brokers.Racks }

// Placement returns the brokers of each partition of a topic. It is nil if the controller places them.
func (c *Cluster) Placement(t *Topic) Assignment {
	if len(t.Replicas) > 0 || c.HasRacks() || t.ReplicationFactor >= c.brokerCount() {
		return t.Replicas
	}
	// Without racks Kafka takes neighbours in a shuffled list of the brokers. This is the unluckiest shuffle.
	return t.StripedOver(slices.Concat(c.BrokersByZone()...))
}

// BrokersByZone returns the ids of the initial brokers of each zone that has any, the largest zone first.
func (c *Cluster) BrokersByZone() [][]int32 {
	zones := make([][]int32, len(c.Zones))
	for _, n := range c.Nodes()[:c.brokerCount()] {
		i := slices.Index(c.Zones, n.Zone)
		zones[i] = append(zones[i], n.ID)
	}
	slices.SortStableFunc(zones, func(a, b []int32) int { return len(b) - len(a) })
	return slices.DeleteFunc(zones, func(ids []int32) bool { return len(ids) == 0 })
}

// StripedOver gives each partition the brokers that follow its leader in an order. The first broker leads partition 0.
func (t *Topic) StripedOver(order []int32) (replicas Assignment) {
	for p := range int(t.Partitions) {
		ids := make([]int32, t.ReplicationFactor)
		for i := range ids {
			ids[i] = order[(p+i)%len(order)]
		}
		replicas = append(replicas, ids)
	}
	return replicas
}

// checkCombined checks that each controller of combined_with has a broker of its own, in the same zone.
func (l *loader) checkCombined(c *Cluster) *yamltree.Error {
	nodes := c.Nodes()
	brokers := nodes[:c.brokerCount()]
	controllers := nodes[len(brokers)+len(c.Brokers.Added):]
	for i, name := range c.Controllers.CombinedWith {
		path := fmt.Sprintf("cluster/controllers/combined_with[%d]", i)
		at := slices.IndexFunc(brokers, func(n Node) bool { return n.Name == name })
		switch {
		case i >= len(controllers):
			return l.Refuse(path, fmt.Sprintf("there is no controller-%d; list at most one broker for each controller", i+1))
		case at < 0:
			return l.Refuse(path, fmt.Sprintf("unknown broker; the brokers are broker-1 to broker-%d", len(brokers)))
		case brokers[at].Zone != controllers[i].Zone:
			return l.Refuse(path, fmt.Sprintf("%s is in zone %s and %s in zone %s; put both nodes of a process in one zone",
				name, brokers[at].Zone, controllers[i].Name, controllers[i].Zone))
		}
	}
	return nil
}

// PlacementInTurn gives each replica to the next broker of the next rack, as evenly as KRaft places one topic. Kafka begins each
// topic at a random broker, and start stands for that choice. The replica whose broker leads the fewest partitions leads.
func (c *Cluster) PlacementInTurn(start int, t *Topic) (replicas Assignment) {
	racks := c.BrokersByZone()
	if !c.HasRacks() {
		racks = [][]int32{slices.Concat(racks...)}
	}
	used, leads := make([]int, len(racks)), make([]int, c.brokerCount()+1)
	turn := start
	for range t.Partitions {
		ids, taken := []int32{}, make([]int, len(racks))
		for ; int64(len(ids)) < min(t.ReplicationFactor, c.brokerCount()); turn++ {
			if r := turn % len(racks); taken[r] < len(racks[r]) {
				ids = append(ids, racks[r][(start/len(racks)+used[r])%len(racks[r])])
				used[r]++
				taken[r]++
			}
		}
		leader := slices.Index(ids, slices.MinFunc(ids, func(a, b int32) int { return leads[a] - leads[b] }))
		ids[0], ids[leader] = ids[leader], ids[0]
		leads[ids[0]]++
		replicas = append(replicas, ids)
	}
	return replicas
}
