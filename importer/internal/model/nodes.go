package model

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

const controllersMax = 9

// node is a broker or a controller.
type node struct {
	// id is its id in the real cluster.
	id   int32
	zone string
	// overrides are the properties in which a broker differs from the others.
	overrides []config.KV
	// declared is what the files say about it.
	declared inventory.Node
	machine  machine
}

// noID is the id of a dedicated controller that no file or cluster has numbered.
const noID = -1

// number returns the scenario's number of a real node, counted from 1, or 0 if it has none.
func number(nodes []node, id int32) int {
	return 1 + slices.IndexFunc(nodes, func(n node) bool { return n.id == id })
}

// zone returns the scenario's zone for a rack, and adds it if it is new.
func (m *model) zone(rack, name string) string {
	if m.zoneOfRack[rack] == "" {
		m.zoneOfRack[rack] = m.zoneNames.Name(name)
		m.zones = slices.Sorted(maps.Values(m.zoneOfRack))
	}
	return m.zoneOfRack[rack]
}

// addLiveNodes makes a zone of each rack, and numbers the brokers in the order of their ids.
func (m *model) addLiveNodes() {
	racks := map[int32]string{}
	// Metadata lists only live brokers. The others are known by their replicas.
	m.After.Metadata.Topics.EachPartition(func(p kadm.PartitionDetail) {
		for _, id := range p.Replicas {
			racks[id] = downRack
		}
	})
	for _, b := range m.After.Metadata.Brokers {
		racks[b.NodeID] = ""
		if b.Rack != nil {
			racks[b.NodeID] = *b.Rack
		}
	}
	m.nodes = m.matchBrokers(slices.Sorted(maps.Keys(racks)))
	m.from("cluster", measured)
	m.from(pathBrokerCount, measured)
	var down []string
	for i := range m.nodes {
		n := &m.nodes[i]
		switch rack := racks[n.id]; {
		case rack != "" && rack != downRack:
			n.zone = m.zone(rack, rack)
			m.zonesFrom(measured)
		case len(n.declared.Zones) > 0:
			m.zonesFrom(m.placeAsDeclared(n, m.nodes))
		case rack == "":
			n.zone = m.zone("", "no-rack")
			m.zonesFrom(origin{}.Assuming("Brokers without broker.rack are all in the zone %s.", n.zone))
		default:
			n.zone = m.zone(downRack, "unknown")
			down = append(down, strconv.Itoa(int(n.id)))
		}
	}
	m.assumeAbout(pathBrokerZones,
		"Brokers that are down have no known rack. They run in the zone "+m.zoneOfRack[downRack]+"; move them to their own", down)
	m.addControllers()
}

// downRack stands for the rack of brokers that are down. No real rack has a NUL in its name.
const downRack = "\x00"

// addControllers takes the voters of the cluster, or else the controllers of the files.
func (m *model) addControllers() {
	declared := lists.Filter(m.files.Cluster.Nodes, func(n inventory.Node) bool { return n.Controller })
	for i, id := range m.Voters {
		n := node{id: id}
		if len(declared) == len(m.Voters) {
			n.declared = declared[i]
		}
		m.controllers = append(m.controllers, n)
	}
	if len(m.Voters) == 0 {
		for _, n := range m.nodes {
			if n.declared.Controller {
				m.controllers = append(m.controllers, node{id: n.id})
			}
		}
		for _, d := range declared {
			if !d.Broker {
				m.controllers = append(m.controllers, node{id: noID, declared: d})
			}
		}
	}
	switch {
	case len(m.Voters) > 0:
		m.from(pathControllerCount, measured)
	case len(m.controllers) > 0:
		m.from(pathControllerCount, m.files.Cluster.ControllersAt)
	default:
		m.controllers = []node{{id: noID}}
		if len(m.nodes) >= 3 {
			m.controllers = slices.Repeat(m.controllers, 3)
		}
		m.assume(pathControllerCount, "The number of controllers or ZooKeeper nodes is not known. The scenario has %d.", len(m.controllers))
	}
	if len(m.controllers) > controllersMax {
		m.assume(pathControllerCount, "The scenario has %d of the %d controllers, which is its limit.", controllersMax, len(m.controllers))
		m.controllers = m.controllers[:controllersMax]
	}
	// The key combined_with lists the brokers of the first controllers.
	slices.SortStableFunc(m.controllers, func(a, b node) int { return min(number(m.nodes, b.id), 1) - min(number(m.nodes, a.id), 1) })
	m.placeControllers()
	if len(m.combinedBrokers()) == 0 && !m.isLive() {
		m.from("cluster.controllers.combined_with", origin{}.DefaultOf("simrun"))
	}
}

func (m *model) placeControllers() {
	for i := range m.controllers {
		c := &m.controllers[i]
		if broker := number(m.nodes, c.id); broker > 0 {
			c.zone = m.nodes[broker-1].zone
			m.from(pathControllerZones, m.least(pathControllerCount)) // a doubt about the zone is a doubt about the broker
			m.Inform("A node that is both broker and controller is simulated as two nodes in its zone.")
		} else if len(c.declared.Zones) > 0 {
			m.from(pathControllerZones, m.placeAsDeclared(c, m.controllers))
		}
	}
	for i := range m.controllers {
		if c := &m.controllers[i]; c.zone == "" {
			c.zone = emptiest(m.zones, m.controllers)
			m.from(pathControllerZones, cmp.Or(c.declared.ZonesAt,
				origin{}.Assuming("The controllers are spread over the zones in turn. If you know their zones, set cluster.controllers.nodes.")))
		}
	}
}

// combinedBrokers names the broker of each controller that shares its process with one.
func (m *model) combinedBrokers() (names []string) {
	for _, c := range m.controllers {
		if broker := number(m.nodes, c.id); broker > 0 {
			names = append(names, "broker-"+strconv.Itoa(broker))
		}
	}
	return names
}

func (m *model) zonesFrom(at origin) {
	m.from("cluster.zones", at)
	m.from(pathBrokerZones, at)
}

// addRacks records why the controller spreads replicas over the zones, or does not. That matters only for topics without a
// known placement.
func (m *model) addRacks() {
	if !m.isLive() && slices.ContainsFunc(m.topicList, func(t *topic) bool { return t.replicas == nil }) {
		m.from(pathRacks, cmp.Or(m.files.Cluster.RackAware.At, noBrokerFile))
	}
}

// emptiest returns the first of the zones that have the fewest of some nodes.
func emptiest(zones []string, nodes []node) string {
	return slices.MinFunc(zones, func(a, b string) int { return cmp.Compare(countIn(a, nodes), countIn(b, nodes)) })
}

func countIn(zone string, nodes []node) (count int) {
	for _, n := range nodes {
		if n.zone == zone {
			count++
		}
	}
	return count
}
