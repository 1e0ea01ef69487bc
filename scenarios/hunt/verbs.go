package hunt

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/scenarios"
)

// verb is a kind of event that a hunt can draw. Every one heals by itself, and none destroys a disk.
type verb struct {
	name   string
	weight int
	aims   aims
	// optional verbs are an operator's routine work, or change which guarantees apply. They are drawn only on request.
	optional bool
	// fill completes an event that has its time, length and target.
	fill func(g *generator, e *scenarios.Event, victims []*machine)
}

// aims is the set of things that a verb can hit.
type aims uint8

const (
	atNodes aims = 1 << iota
	atZones
	atClients
)

var verbs = []verb{
	{name: "kill", weight: 6, aims: atNodes | atClients, fill: restartAfter},
	{name: "power_loss", weight: 5, aims: atNodes, fill: restartAfter},
	{name: "pause", weight: 6, aims: atNodes | atZones | atClients},
	{name: "restart", weight: 2, aims: atNodes, fill: func(_ *generator, e *scenarios.Event, _ []*machine) {
		asOperator(e)
		e.DownFor, e.For = e.For, 0
	}},
	{name: "zone_outage", weight: 3, aims: atZones, fill: func(g *generator, e *scenarios.Event, _ []*machine) {
		e.Mode = pick(g, "power_loss", "network", "kill")
	}},
	{name: "partition", weight: 8, aims: atNodes | atZones | atClients, fill: (*generator).partition},
	{name: "link", weight: 3, aims: atNodes | atZones, fill: (*generator).link},
	{name: "hold_rpc", weight: 8, aims: atNodes | atClients, fill: (*generator).hold},
	{name: "reset_connections", weight: 4, aims: atNodes | atZones | atClients, fill: func(_ *generator, e *scenarios.Event, _ []*machine) { e.For = 0 }},
	{name: "disk", weight: 2, aims: atNodes, fill: func(g *generator, e *scenarios.Event, _ []*machine) {
		if e.Full = g.chance(25); !e.Full {
			e.Latency = pick[time.Duration](g, 50, 200, 500, 2000) * time.Millisecond
		}
	}},
	{name: "stress", weight: 1, aims: atNodes, fill: func(g *generator, e *scenarios.Event, _ []*machine) {
		e.CPU = pick[scenarios.PPM](g, 900_000, 990_000, 999_000)
	}},
	{name: "dns", weight: 1, aims: atNodes | atClients, fill: func(_ *generator, e *scenarios.Event, _ []*machine) { e.Fail = true }},
	{name: "clock", weight: 1, aims: atNodes, optional: true, fill: func(g *generator, e *scenarios.Event, _ []*machine) {
		e.Drift = pick[time.Duration](g, -300, -50, 50, 300) * time.Millisecond
	}},
	{name: "move_leader", weight: 1, optional: true, fill: func(g *generator, e *scenarios.Event, _ []*machine) { g.move(e) }},
	{name: "reassign", weight: 3, optional: true, fill: func(g *generator, e *scenarios.Event, _ []*machine) { g.move(e) }},
	{name: "admin_storm", weight: 2, optional: true, fill: func(g *generator, e *scenarios.Event, _ []*machine) {
		asOperator(e)
		e.Rate, e.Partitions = scenarios.Rate{Count: pick[int64](g, 2, 5, 10), Per: time.Second}, pick[int64](g, 1, 3)
	}},
}

// Verbs lists the names of the events that a hunt draws by default, and of those that it draws only on request.
func Verbs() (usual, optional []string) {
	for _, v := range verbs {
		if v.optional {
			optional = append(optional, v.name)
		} else {
			usual = append(usual, v.name)
		}
	}
	return usual, optional
}

// selectVerbs returns the verbs with these names, in the table's order. No name selects the usual ones.
func selectVerbs(selected []string) (list []verb, err error) {
	usual, optional := Verbs()
	known := slices.Concat(usual, optional)
	for _, name := range selected {
		if name != "all" && !slices.Contains(known, name) {
			return nil, fmt.Errorf("a hunt cannot inject %q; choose from %s, or all", name, strings.Join(known, ", "))
		}
	}
	for _, v := range verbs {
		if len(selected) == 0 && !v.optional || slices.Contains(selected, v.name) || slices.Contains(selected, "all") {
			list = append(list, v)
		}
	}
	return list, nil
}

func restartAfter(_ *generator, e *scenarios.Event, _ []*machine) { e.RestartAfter = e.For }

func asOperator(e *scenarios.Event) { e.Operator, e.Fault = e.Fault, "" }

func (g *generator) partition(e *scenarios.Event, victims []*machine) {
	e.Direction = pick(g, "both", "both", "both", "both", "to", "from")
	if e.Target.Kind == scenarios.TargetClients || g.chance(25) {
		e.Shape = "isolate"
		return
	}
	g.between(e, victims)
}

func (g *generator) link(e *scenarios.Event, victims []*machine) {
	g.between(e, victims)
	switch g.random.IntN(4) {
	case 0:
		e.Loss = pick[scenarios.PPM](g, 50_000, 200_000)
	case 1:
		e.Bandwidth = pick[scenarios.Bandwidth](g, 50e3, 1e6, 10e6)
	default:
		e.Latency = pick[time.Duration](g, 50, 200, 400, 1000) * time.Millisecond
	}
}

// between puts an event between its target and some of the rest of the cluster.
func (g *generator) between(e *scenarios.Event, victims []*machine) {
	c := g.hunt.cluster
	if zone := e.Target.Zone; zone != "" {
		others := slices.DeleteFunc(slices.Clone(c.zones), func(z string) bool { return z == zone })
		if len(others) > 1 && g.chance(50) {
			others = []string{pick(g, others...)}
		}
		e.Between = [][]string{{zone}, others}
	} else {
		others := except(pick(g, c.nodes(), c.brokers, c.brokers, c.brokers, c.controllers), victims)
		if len(others) > 1 && g.chance(30) {
			others = []*machine{pick(g, others...)}
		}
		e.Between = [][]string{names(victims), names(others)}
	}
	e.Target = scenarios.Target{}
}

// hold delays one kind of request that the target sends or receives.
func (g *generator) hold(e *scenarios.Event, victims []*machine) {
	c := g.hunt.cluster
	peers := scenarios.Target{Kind: scenarios.TargetBrokers}
	if g.chance(40) {
		peers = nodeTarget(pick(g, c.brokers...))
	}
	e.From, e.To, e.Target = e.Target, peers, scenarios.Target{}
	switch first := victims[0]; {
	case first.isClient():
		e.API = pick(g, first.requests...)
	case first.role == roleController:
		e.API, e.From, e.To = pick(g, "AlterPartition", "BrokerHeartbeat"), peers, e.From
	case g.chance(35):
		e.API, e.To = pick(g, "AlterPartition", "AlterPartition", "BrokerHeartbeat"), scenarios.Target{Kind: scenarios.TargetControllers}
	default:
		if e.API = pick(g, c.peerRequests...); g.chance(40) {
			e.From, e.To = e.To, e.From
		}
	}
}

// move draws a partition and its new leader, or its new replicas.
func (g *generator) move(e *scenarios.Event) {
	asOperator(e)
	topic, brokers := pick(g, g.hunt.base.Topics...), slices.Clone(g.hunt.cluster.brokers)
	g.random.Shuffle(len(brokers), func(i, j int) { brokers[i], brokers[j] = brokers[j], brokers[i] })
	count := min(int(topic.ReplicationFactor), len(brokers))
	if e.Operator == "move_leader" {
		count = 1
	}
	e.For, e.Partition, e.To = 0, fmt.Sprintf("%s/%d", topic.Name, g.random.Int64N(topic.Partitions)), nodeTarget(brokers[:count]...)
}

func nodeTarget(nodes ...*machine) scenarios.Target {
	return scenarios.Target{Kind: scenarios.TargetNodes, Nodes: names(nodes)}
}
