package spec

import (
	"slices"
	"strings"
)

// party is who takes part in a cluster's conversations, as a set.
type party uint8

const (
	controllers party = 1 << iota
	brokers
	producers
	consumers
	operators // the administrator and the auditors, who live in the first zone
)

const nodes = controllers | brokers

// String is for people: "producers and consumers".
func (p party) String() string {
	var names []string
	for i, name := range []string{"controllers", "brokers", "producers", "consumers", "operators"} {
		if p&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, " and ")
}

// named leaves out those whom no scenario names, unless they are alone.
func (p party) named() party {
	if others := p &^ operators; others != 0 {
		return others
	}
	return p
}

// route is the requests that one party sends to another.
type route struct {
	from, to party
	names    []string
}

// requests is everything that is sent in a simulation. Parties that share no route never talk.
var requests = append([]route{
	{controllers, controllers, nil}, // raft, under a key of our own
	// Produce and Fetch have encoders of their own.
	{producers, brokers, []string{"Produce"}},
	{brokers | consumers | operators, brokers, []string{"Fetch"}},
}, kmsgRequests...)

// Sends tells whether a request of this name may go from one role to another, as
// reports name them.
func Sends(from, to, name string) bool {
	roles := map[string]party{"controller": controllers, "broker": brokers, "producer": producers, "consumer": consumers}
	role := func(name string) party {
		if p, known := roles[name]; known {
			return p
		}
		return operators
	}
	return sends(role(from), role(to), name)
}

func sends(from, to party, name string) bool {
	for _, r := range requests {
		if r.from&from != 0 && r.to&to != 0 && slices.Contains(r.names, name) {
			return true
		}
	}
	return false
}

// talk tells whether anything ever goes between two sets, either way.
func talk(a, b party) bool {
	for _, r := range requests {
		if r.from&a != 0 && r.to&b != 0 || r.from&b != 0 && r.to&a != 0 {
			return true
		}
	}
	return false
}

// party includes the producers for a consumer that copies, which has a transactional producer.
func (c *Consumer) party() party {
	if c.CopyTo != "" {
		return consumers | producers
	}
	return consumers
}

// partiesIn is who lives in a zone, or what a single node is.
func (s *Scenario) partiesIn(name string) (p party) {
	for _, node := range s.Cluster.Nodes() {
		switch {
		case node.Zone != name && node.Name != name:
		case node.Controller:
			p |= controllers
		default:
			p |= brokers
		}
	}
	clients := func(kind party, zone string, count int64) {
		for i := range int(min(count, int64(len(s.Cluster.Zones)))) { // they go round the zones
			if s.Cluster.ClientZone(zone, i) == name {
				p |= kind
			}
		}
	}
	for i := range s.Workload.Producers {
		clients(producers, s.Workload.Producers[i].Zone, s.Workload.Producers[i].Count)
	}
	for i := range s.Workload.Consumers {
		clients(s.Workload.Consumers[i].party(), s.Workload.Consumers[i].Zone, s.Workload.Consumers[i].Count)
	}
	if name == s.Cluster.Zones[0] {
		p |= operators
	}
	return p
}

// partiesOf is who lives in some zones, or what some nodes are.
func (s *Scenario) partiesOf(names []string) (p party) {
	for _, name := range names {
		p |= s.partiesIn(name)
		if s.IsClient(name) {
			p |= s.parties(&Target{Kind: TargetClients, Clients: []string{name}})
		}
	}
	return p &^ operators
}

// parties is who a target of a network's fault may be.
func (s *Scenario) parties(t *Target) (p party) {
	switch t.Kind {
	case TargetNone:
		return 0
	case TargetZone:
		return s.partiesIn(t.Zone)
	case TargetNodes:
		return s.partiesOf(t.Nodes)
	case TargetClients:
		for i := range s.Workload.Producers {
			if areOf(t.Clients, s.Workload.Producers[i].Name, s.Workload.Producers[i].Count) {
				p |= producers
			}
		}
		for i := range s.Workload.Consumers {
			if areOf(t.Clients, s.Workload.Consumers[i].Name, s.Workload.Consumers[i].Count) {
				p |= s.Workload.Consumers[i].party()
			}
		}
		return p
	case TargetActiveController, TargetControllers:
		return controllers
	case TargetAll:
		return nodes
	}
	return brokers
}

// areOf tells whether any of these names is that of a group of clients, or of one in it.
func areOf(names []string, group string, count int64) bool {
	return slices.ContainsFunc(clientNames(group, count), func(name string) bool { return slices.Contains(names, name) })
}

// Inhabited tells whether a zone has a node or a client.
func (s *Scenario) Inhabited(zone string) bool { return s.partiesIn(zone)&^operators != 0 }
