package setting

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// This file has the changes of a cluster's shape, which assumptions and cures share.

// The addresses that several packages change.
var (
	Cluster         = spec.Address{Kind: spec.OfCluster}
	Brokers         = Cluster.At("brokers")
	Controllers     = Cluster.At("controllers")
	OffsetsReplicas = Cluster.At("offsets_replicas")
	Fast            = spec.Address{Key: "fast"}
)

// The properties that several packages change.
const (
	MinISR        = "min.insync.replicas"
	Unclean       = "unclean.leader.election.enable"
	Idempotence   = "enable.idempotence"
	InFlight      = "max.in.flight.requests.per.connection"
	offsetsFactor = "offsets.topic.replication.factor"

	// Usual is the least number of brokers, zones, controllers and replicas with which one can fail.
	Usual = 3
)

// Set returns the change of one value.
func Set[V string | int | bool](at spec.Address, value V) []reports.Change {
	return []reports.Change{{Path: at.String(), Value: fmt.Sprint(value)}}
}

// Unset returns the change that leaves a value at its default.
func Unset(at spec.Address) []reports.Change { return Set(at, "null") }

// SetList returns the change that gives a key a list of words.
func SetList(at spec.Address, words []string) []reports.Change {
	return Set(at, "["+strings.Join(words, ", ")+"]")
}

// BrokerZones returns the zone of each broker.
func BrokerZones(s *spec.Scenario) []string { return zonesOf(s, false) }

// ControllerZones returns the zone of each controller.
func ControllerZones(s *spec.Scenario) []string { return zonesOf(s, true) }

func zonesOf(s *spec.Scenario, controllers bool) (zones []string) {
	for _, n := range s.Cluster.Nodes() {
		if n.Controller == controllers {
			zones = append(zones, n.Zone)
		}
	}
	return zones
}

// Distinct counts the different words.
func Distinct(words []string) int { return len(lists.AppendNew(nil, words...)) }

// spread is a number of nodes that take a number of zones in turn.
type spread struct{ nodes, zones int }

// over returns the zone of each node. It takes the brokers' zones first, and invents names if the cluster has too few.
func (p spread) over(s *spec.Scenario) (zones []string) {
	names := lists.AppendNew(nil, slices.Concat(BrokerZones(s), s.Cluster.Zones)...)
	for i := len(names) + 1; len(names) < p.zones; i++ {
		names = lists.AppendNew(names, fmt.Sprintf("zone-%d", i))
	}
	for i := range p.nodes {
		zones = append(zones, names[i%p.zones])
	}
	return zones
}

// arrange returns the changes that give each node a zone. A controller that shares a broker's process stays with the broker.
func arrange(s *spec.Scenario, brokers, controllers []string) (changes []reports.Change) {
	c := &s.Cluster
	for i, zone := range brokers {
		if at := slices.Index(c.Controllers.CombinedWith, fmt.Sprintf("broker-%d", i+1)); at >= 0 && at < len(controllers) {
			controllers[at] = zone
		}
	}
	if slices.Equal(brokers, BrokerZones(s)) && slices.Equal(controllers, ControllerZones(s)) {
		return nil
	}
	replace := func(at spec.Address, written, zones []string) {
		if !slices.Equal(written, zones) {
			changes = append(changes, SetList(at, zones)...)
		}
	}
	replace(Brokers.At("nodes"), c.Brokers.Nodes, brokers)
	replace(Controllers.At("nodes"), c.Controllers.Nodes, controllers)
	replace(Cluster.At("zones"), c.Zones, lists.AppendNew(nil, slices.Concat(c.Zones, brokers, controllers)...))
	remove := func(at spec.Address, value int64) {
		if value > 0 {
			changes = append(changes, Unset(at)...)
		}
	}
	remove(Brokers.At("count"), c.Brokers.Count)
	remove(Brokers.At("per_zone"), c.Brokers.PerZone)
	remove(Controllers.At("count"), c.Controllers.Count)
	remove(Controllers.At("per_zone"), c.Controllers.PerZone)
	if len(c.Controllers.CombinedWith) > len(controllers) {
		changes = append(changes, SetList(Controllers.At("combined_with"), c.Controllers.CombinedWith[:len(controllers)])...)
	}
	return changes
}

func count(at spec.Address, value int, to func(int) []reports.Change) Setting {
	s := Plain(at, value)
	s.To = func(value string) []reports.Change { return to(Number(value)) }
	return s
}

// ZoneCount spreads the brokers, and also the controllers unless a file places them.
func ZoneCount(files *Files, s *spec.Scenario) Setting {
	return count(Brokers.At("nodes"), Distinct(BrokerZones(s)), func(zones int) []reports.Change {
		controllers := ControllerZones(s)
		if files.IsAssumed(Controllers.At("nodes").String()) {
			controllers = spread{len(controllers), zones}.over(s)
		}
		return arrange(s, spread{len(BrokerZones(s)), zones}.over(s), controllers)
	})
}

// BrokerCount is the number of brokers.
func BrokerCount(_ *Files, s *spec.Scenario) Setting {
	return count(Brokers.At("count"), len(BrokerZones(s)), func(brokers int) []reports.Change {
		return arrange(s, spread{brokers, Distinct(BrokerZones(s))}.over(s), ControllerZones(s))
	})
}

// ControllerCount is the number of controllers.
func ControllerCount(_ *Files, s *spec.Scenario) Setting {
	return count(Controllers.At("count"), len(ControllerZones(s)), func(controllers int) []reports.Change {
		return arrange(s, BrokerZones(s), spread{controllers, Distinct(BrokerZones(s))}.over(s))
	})
}

// ControllerZoneCount is the number of zones that have a controller.
func ControllerZoneCount(_ *Files, s *spec.Scenario) Setting {
	return count(Controllers.At("nodes"), Distinct(ControllerZones(s)), func(zones int) []reports.Change {
		return arrange(s, BrokerZones(s), spread{len(ControllerZones(s)), zones}.over(s))
	})
}

// Racks is whether the brokers have broker.rack.
func Racks(_ *Files, s *spec.Scenario) Setting {
	return Plain(Brokers.At("racks"), s.Cluster.HasRacks())
}

// LargestZone counts the nodes of the zone that has most.
func LargestZone(zones []string) (most int) {
	counts := map[string]int{}
	for _, zone := range zones {
		counts[zone]++
		most = max(most, counts[zone])
	}
	return most
}

// SharesZones reports whether a partition has more replicas in one zone than the controller would put there.
func SharesZones(s *spec.Scenario, replicas spec.Assignment) bool {
	all := BrokerZones(s)
	return slices.ContainsFunc(replicas, func(ids []int32) bool {
		var zones []string
		for _, id := range ids {
			zones = append(zones, all[id-1])
		}
		return Distinct(zones) < min(len(ids), Distinct(all))
	})
}
