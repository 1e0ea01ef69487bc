package model

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

const (
	// usualSize is the number of brokers, of zones and of replicas where nothing suggests another.
	usualSize = 3
	// brokersMax is the loader's limit.
	brokersMax = 300
)

var noBrokerFile = origin{}.Assuming("No file describes the brokers. They have racks, and Kafka's defaults such as " +
	"min.insync.replicas=1. Add the cluster's files, or --brokers.")

// matchBrokers pairs the ids that are in use with the brokers of the files: by id where a file has one, and else in order.
// Without a live cluster, the brokers of the files that hold no replica follow.
func (m *model) matchBrokers(ids []int32) (nodes []node) {
	left := lists.Filter(m.files.Cluster.Nodes, func(n inventory.Node) bool { return n.Broker })
	declared := len(left)
	take := func(n *node, matches func(inventory.Node) bool) bool {
		i := slices.IndexFunc(left, matches)
		if n.declared.Broker || i < 0 {
			return false
		}
		n.declared = left[i]
		left = slices.Delete(left, i, i+1)
		return true
	}
	for _, id := range ids {
		n := node{id: id}
		take(&n, func(d inventory.Node) bool { return d.ID.Known() && d.ID.Value == id })
		nodes = append(nodes, n)
	}
	for i := range nodes {
		if take(&nodes[i], func(d inventory.Node) bool { return !d.ID.Known() }) && len(nodes[i].declared.Zones) > 0 && !m.isLive() {
			m.assume(pathBrokerZones, "No file says which broker id is in which zone. Add the output of kafka-broker-api-versions.")
		}
	}
	total := len(nodes)
	if !m.isLive() {
		total += len(left)
	}
	if c := &m.files.Cluster; c.Counted() && total != declared {
		m.Warn(c.At, "this cluster has %d brokers, but %d broker ids are declared or in use. The scenario has %d.", declared, total, total)
	}
	for _, d := range left[:total-len(nodes)] {
		nodes = append(nodes, node{id: d.ID.Value, declared: d})
		if !d.ID.Known() {
			nodes[len(nodes)-1].id = noID
		}
	}
	return nodes
}

// addDeclaredNodes has the brokers that files declare, or on which they show replicas.
func (m *model) addDeclaredNodes() {
	inUse := map[int32]bool{}
	for _, t := range m.files.Topics {
		for _, ids := range t.Replicas {
			for _, id := range ids {
				inUse[id] = true
			}
		}
	}
	m.nodes = m.matchBrokers(slices.Sorted(maps.Keys(inUse)))
	m.from("cluster", cmp.Or(m.files.Cluster.At, noBrokerFile))
	if m.files.Cluster.Counted() && len(m.nodes) > 0 {
		m.from(pathBrokerCount, m.files.Cluster.BrokersAt)
	} else {
		m.guessBrokers(len(inUse) > 0)
	}
	for m.files.IsStandard && len(m.nodes) < min(m.countedBrokers(), brokersMax) {
		m.nodes = append(m.nodes, node{id: noID, declared: m.nodes[0].declared})
		m.replace(pathBrokerCount, fromMetrics)
	}
	m.nodes = m.nodes[:min(len(m.nodes), brokersMax)]
	m.numberBrokers()
	for i := range m.nodes {
		if n := &m.nodes[i]; len(n.declared.Zones) > 0 {
			m.zonesFrom(m.placeAsDeclared(n, m.nodes))
		}
	}
	m.guessZones()
	m.addControllers()
}

// guessBrokers adds brokers until every replication factor is possible. They are like the last one that has a file.
func (m *model) guessBrokers(seenInUse bool) {
	needed := 0
	for _, t := range m.files.Topics {
		needed = max(needed, t.Factor.Value)
	}
	config := m.files.Cluster.Config
	var like inventory.Node
	for _, n := range m.nodes {
		if n.declared.Broker {
			config = slices.Concat(config, n.declared.Config)
			like = inventory.Node{At: n.declared.At, Broker: true, Machine: n.declared.Machine, Ephemeral: n.declared.Ephemeral}
			if !n.declared.OwnFile && len(m.nodes) == 1 {
				like.Zones, like.ZonesAt = n.declared.Zones, n.declared.ZonesAt // a pool of unknown size
			}
		}
	}
	for _, name := range []string{"default.replication.factor", offsetsFactor, "min.insync.replicas"} {
		p, set := fact.Find(config, name)
		factor, _ := strconv.Atoi(p.Value)
		if !set && name == offsetsFactor && !seenInUse && len(m.nodes) <= 1 {
			factor = usualSize // Kafka's default
		}
		needed = max(needed, factor)
	}
	if counted := m.countedBrokers(); counted >= max(len(m.nodes), 1) && counted <= brokersMax {
		for len(m.nodes) < counted {
			m.nodes = append(m.nodes, node{id: noID, declared: like})
		}
		m.from(pathBrokerCount, fromMetrics)
		return
	}
	if len(m.nodes) >= max(needed, 1) {
		m.assume(pathBrokerCount, "The files name %s. If the cluster has more, add them to cluster.brokers.nodes.",
			plural.Of(len(m.nodes), "broker"))
		return
	}
	for len(m.nodes) < min(max(needed, 1), brokersMax) {
		m.nodes = append(m.nodes, node{id: noID, declared: like})
	}
	m.from(pathBrokerCount,
		origin{}.UnresolvedBy("The scenario has %d brokers, which covers the ids and replication factors in the files.", len(m.nodes)))
}

// numberBrokers gives an id to each broker that has none, and sorts them.
func (m *model) numberBrokers() {
	next := int32(1)
	for _, n := range m.nodes {
		next = max(next, n.id+1)
	}
	for i := range m.nodes {
		if m.nodes[i].id == noID {
			m.nodes[i].id = next
			next++
		}
	}
	slices.SortStableFunc(m.nodes, func(a, b node) int { return cmp.Compare(a.id, b.id) })
}

// placeAsDeclared puts a node into the emptiest of the zones that its file allows, and returns the zone's origin.
func (m *model) placeAsDeclared(n *node, peers []node) origin {
	racks := n.declared.Zones
	rack := slices.MinFunc(racks, func(a, b string) int { return cmp.Compare(m.countInRack(a, peers), m.countInRack(b, peers)) })
	n.zone = m.zone(rack, rack)
	if len(racks) > 1 && !n.declared.Spread {
		return n.declared.ZonesAt.Assuming("these nodes may run in any of %s. The scenario spreads them evenly.", nameList(racks))
	}
	return n.declared.ZonesAt
}

func (m *model) countInRack(rack string, nodes []node) int {
	if m.zoneOfRack[rack] == "" {
		return 0
	}
	return countIn(m.zoneOfRack[rack], nodes)
}

// guessZones spreads the brokers whose zones no file names over three zones, first those that a file names for other nodes.
func (m *model) guessZones() {
	if slices.ContainsFunc(m.nodes, func(n node) bool { return n.zone == "" }) {
		for _, d := range m.files.Cluster.Nodes {
			for _, rack := range d.Zones {
				m.zone(rack, rack)
			}
		}
	}
	named := len(m.zones)
	var unplaced []string
	for i := range m.nodes {
		n := &m.nodes[i]
		if n.zone != "" {
			continue
		}
		if len(m.zones) < usualSize {
			name := fmt.Sprintf("zone-%c", 'a'+len(m.zones))
			m.zone(downRack+name, name)
		}
		n.zone = emptiest(m.zones, m.nodes)
		if n.declared.ZonesAt.InDoubt() {
			m.zonesFrom(n.declared.ZonesAt)
		}
		unplaced = append(unplaced, strconv.Itoa(i+1))
	}
	switch {
	case len(unplaced) == 0:
	case named == 0 && len(m.nodes) == 1:
		m.zonesFrom(origin{File: m.files.Cluster.At.File, Line: m.files.Cluster.At.Line}.DefaultOf("simrun, for one broker"))
	case named == 0:
		m.zonesFrom(origin{}.Assuming("No file names a zone, so the brokers are spread over %s. Correct cluster.brokers.nodes.",
			plural.Of(len(m.zones), "zone")))
	default:
		m.zonesFrom(origin{}.Assuming("No file names the zones of the brokers %s. Correct cluster.brokers.nodes.", nameList(unplaced)))
	}
}
