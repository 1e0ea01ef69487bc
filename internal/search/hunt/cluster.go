package hunt

import (
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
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
	name, zone string // within its site
	site       *cluster
	role       role
	startTime  time.Duration // the longest time from the launch of a node's process until it runs
}

func (m *machine) isClient() bool { return m.role >= roleProducer }

// fullName is the machine's name in a result.
func (m *machine) fullName() string {
	if m.site.name == "" || m.isClient() {
		return m.name
	}
	return m.site.name + "/" + m.name
}

// cluster is what the generators need to know of a scenario.
type cluster struct {
	name                          string         // "" unless it is one of several
	scenario                      *spec.Scenario // with only this cluster
	zones                         []string       // those with nodes
	brokers, controllers, clients []*machine
	mirrors                       []string // those of its clients that are workers of a mirror
	// timeouts are the times after which a node or a client gives up on another. A fault that outlasts one takes
	// a different path than one that does not.
	timeouts []time.Duration
}

func newCluster(s *plan.Cluster) *cluster {
	c := &cluster{name: s.ClusterName}
	for _, n := range s.Nodes {
		if n.AddedBy > 0 {
			continue
		}
		m := &machine{name: strings.TrimPrefix(n.Name, c.name+"/"), zone: n.Zone, site: c, startTime: n.Machine.StartTime.Max}
		if n.Controller {
			m.role = roleController
			c.controllers = append(c.controllers, m)
		} else {
			c.brokers = append(c.brokers, m)
		}
		c.zones = lists.AppendNew(c.zones, n.Zone)
	}
	settings := &s.Brokers.Settings
	c.addTimeout(int64(settings.SessionTimeoutMillis))
	c.addTimeout(int64(settings.ReplicaLagTimeMaxMillis))
	for _, p := range s.Producers {
		c.addTimeout(int64(s.Workload.Producers[p.Entry].Settings.RequestTimeoutMillis))
		c.clients = append(c.clients, &machine{name: p.Name, zone: p.Zone, site: c, role: roleProducer})
	}
	for _, r := range s.Consumers {
		c.addTimeout(int64(s.Workload.Consumers[r.Entry].Settings.SessionTimeoutMillis))
		c.clients = append(c.clients, &machine{name: r.Name, zone: r.Zone, site: c, role: roleConsumer})
	}
	c.clients = slices.DeleteFunc(c.clients, func(m *machine) bool { // a client that fails over counts in its first cluster
		return plan.Client{Name: m.name}.IsIn(&spec.Target{Clients: s.Guests})
	})
	return c
}

func (c *cluster) hasOneZone() bool { return len(c.zones) == 1 }

func (c *cluster) addTimeout(millis int64) {
	if millis > 0 {
		c.timeouts = lists.AppendNew(c.timeouts, time.Duration(millis)*time.Millisecond)
	}
}

func (c *cluster) nodes() []*machine { return slices.Concat(c.brokers, c.controllers) }

// named lists the nodes of some full names.
func (c *cluster) named(list []string) []*machine {
	return slices.DeleteFunc(c.nodes(), func(m *machine) bool { return !slices.Contains(list, m.fullName()) })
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
