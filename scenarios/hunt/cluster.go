package hunt

import (
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/scenarios"
)

type role uint8

const (
	roleBroker role = iota
	roleController
	roleProducer
	roleConsumer
)

// machine is a node or a client that a fault can hit.
type machine struct {
	name, zone string
	role       role
	startTime  time.Duration // the longest time from the launch of a node's process until it runs
}

func (m *machine) isClient() bool { return m.role >= roleProducer }

// cluster is what the generators need to know of a scenario.
type cluster struct {
	zones                         []string // those with nodes
	brokers, controllers, clients []*machine
	// timeouts are the times after which a node or a client gives up on another. A fault that outlasts one takes
	// a different path than one that does not.
	timeouts []time.Duration
}

func newCluster(s *scenarios.Scenario) *cluster {
	c := &cluster{}
	for _, n := range s.Cluster.Nodes() {
		if n.AddedBy > 0 {
			continue
		}
		m := &machine{name: n.Name, zone: n.Zone, startTime: s.Cluster.Machine(n).StartTime.Max}
		if n.Controller {
			m.role = roleController
			c.controllers = append(c.controllers, m)
		} else {
			c.brokers = append(c.brokers, m)
		}
		c.zones = appendNew(c.zones, n.Zone)
	}
	settings := &s.Cluster.Brokers.Settings
	c.addTimeout(int64(settings.SessionTimeoutMillis))
	c.addTimeout(int64(settings.ReplicaLagTimeMaxMillis))
	for i := range s.Workload.Producers {
		p := &s.Workload.Producers[i]
		c.addTimeout(int64(p.Settings.RequestTimeoutMillis))
		for n := range int(p.Count) {
			c.clients = append(c.clients, &machine{name: fmt.Sprintf("%s-%d", p.Name, n+1), zone: s.Cluster.ClientZone(p.Zone, n), role: roleProducer})
		}
	}
	for i := range s.Workload.Consumers {
		r := &s.Workload.Consumers[i]
		c.addTimeout(int64(r.Settings.SessionTimeoutMillis))
		for n := range int(r.Count) {
			c.clients = append(c.clients, &machine{name: fmt.Sprintf("%s-%d", r.Name, n+1), zone: s.Cluster.ClientZone(r.Zone, n), role: roleConsumer})
		}
	}
	return c
}

func (c *cluster) addTimeout(millis int64) {
	if millis > 0 {
		c.timeouts = appendNew(c.timeouts, time.Duration(millis)*time.Millisecond)
	}
}

func (c *cluster) nodes() []*machine { return slices.Concat(c.brokers, c.controllers) }

// named lists the nodes of some names.
func (c *cluster) named(list []string) []*machine {
	return slices.DeleteFunc(c.nodes(), func(m *machine) bool { return !slices.Contains(list, m.name) })
}

// peersOf lists the nodes of a node's role, with itself.
func (c *cluster) peersOf(m *machine) []*machine {
	if m.role == roleController {
		return c.controllers
	}
	return c.brokers
}

// inZone lists the nodes and clients of a zone.
func (c *cluster) inZone(zone string) []*machine {
	return slices.DeleteFunc(slices.Concat(c.brokers, c.controllers, c.clients), func(m *machine) bool { return m.zone != zone })
}

func names(machines []*machine) (out []string) {
	for _, m := range machines {
		out = append(out, m.name)
	}
	return out
}

// except returns the machines of a list that are not in another.
func except(list, others []*machine) []*machine {
	return slices.DeleteFunc(slices.Clone(list), func(m *machine) bool { return slices.Contains(others, m) })
}

// appendNew appends the items that the list does not have yet.
func appendNew[T comparable](list []T, items ...T) []T {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}
