package model

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

func (m *model) addTimeline(outage Outage) error {
	m.schedule = m.chooseSchedule()
	m.description = "An imported cluster."
	if outage.None {
		return nil
	}
	var zones, failing []string
	for _, rack := range outage.Zones {
		if zone := m.zoneOfRack[rack]; zone != "" { // else it is down already
			zones = append(zones, zone)
		}
	}
	brokers := outage.Brokers
	s, err := m.load()
	if err != nil {
		return err
	}
	if len(zones) == 0 && len(brokers) == 0 {
		zones, brokers = m.worstOutage(s)
	}
	if len(zones) > 0 && !m.lacksRacks() {
		m.placeAgainst(s, zones[0])
	}
	m.stallReplication(func(n node) bool { return slices.Contains(zones, n.zone) || slices.Contains(brokers, n.id) })
	for _, zone := range zones {
		m.timeline = append(m.timeline, m.outage("zone_outage", flow().Add("zone", yamltree.Text(zone))))
		if !strings.HasPrefix(zone, "zone") {
			zone = "zone " + zone
		}
		failing = append(failing, zone)
	}
	var nodes []string
	for _, id := range brokers {
		nodes = append(nodes, fmt.Sprintf("broker-%d", number(m.nodes, id)))
		if n := number(m.controllers, id); n > 0 {
			nodes = append(nodes, fmt.Sprintf("controller-%d", n))
		}
	}
	if len(nodes) > 0 {
		m.timeline = append(m.timeline, m.outage("power_loss", flow().Add("nodes", yamltree.Words(nodes))))
	}
	m.describe(append(failing, nodes...))
	return nil
}

// replicationStall is far below any timeout, and long enough for some records of a guessed load.
const replicationStall = 3 * time.Second

// stallReplication cuts the failing brokers off from the others just before the outage, if a producer does not wait for
// followers. A power loss alone loses such a producer's records only if one is in flight in that millisecond.
func (m *model) stallReplication(fails func(node) bool) {
	unsafe := slices.ContainsFunc(m.producers, func(p producer) bool { return p.client.skipsFollowers }) ||
		slices.ContainsFunc(m.replays, func(r replay) bool { return r.client.skipsFollowers })
	names := map[bool][]string{}
	for i, n := range m.nodes {
		names[fails(n)] = append(names[fails(n)], fmt.Sprintf("broker-%d", i+1))
	}
	if !unsafe || len(names) < 2 {
		return
	}
	m.timeline = append(m.timeline, flow().
		Add("at", yamltree.Text(durationText(m.schedule.outageAt-replicationStall))).
		Add("for", yamltree.Text(durationText(replicationStall))).
		Add("fault", yamltree.Text("partition")).
		Add("between", wrapped(yamltree.List(yamltree.Words(names[true]), yamltree.Words(names[false])))))
	m.Inform("A producer has acks=0 or acks=1, so it loses what the followers lack when its leader fails. To show that at any load, "+
		"replication stops %s before the outage. If you accept such a loss, set expect.loss to predicted.", replicationStall)
}

// describe says in the report what its verdict rests on.
func (m *model) describe(failing []string) {
	cluster, load := "An imported cluster", "its measured load"
	if m.isAssumed(pathBrokerZones) {
		cluster += " in guessed zones"
	}
	if m.isAssumed(pathRates) {
		load = "a guessed load"
	}
	m.description = fmt.Sprintf("%s under %s, with a one-minute power loss of %s.", cluster, load, strings.Join(failing, " and "))
}

func (t *topic) minISR() int { return min(int(t.settings.MinInsyncReplicas), t.factor) }

// worstOutage returns the zone whose loss hurts most. A live cluster without racks loses a broker instead.
func (m *model) worstOutage(s *spec.Scenario) (zones []string, brokers []int32) {
	ofZone := len(m.zones) > 1 || !m.isLive()
	worst := s.WorstBroker(spec.Failure{OfZone: ofZone, DoubtsQuorum: m.isAssumed(pathControllerZones)})
	if ofZone {
		return []string{worst.Zone}, nil
	}
	return nil, []int32{m.nodes[worst.ID-1].id}
}

// lacksRacks reports whether the files show that Kafka places replicas without regard to zones.
func (m *model) lacksRacks() bool {
	aware := m.files.Cluster.RackAware
	return aware.Known() && !aware.Value
}

// placeAgainst places the topics that the outage could miss by luck.
func (m *model) placeAgainst(s *spec.Scenario, failing string) {
	first := slices.IndexFunc(m.nodes, func(n node) bool { return n.zone == failing })
	var pinned []string
	for _, t := range m.topicList {
		if first < 0 || t.replicas != nil || t.factor >= len(m.nodes) || t.partitions >= len(m.nodes) {
			continue
		}
		placement := s.Cluster.PlacementFrom(s.Cluster.Nodes()[first], s.Topic(t.name))
		survivors := lists.Filter(placement[0], func(id int32) bool { return m.nodes[id-1].zone != failing })
		if len(survivors) < t.minISR() {
			t.replicas = placement
			pinned = append(pinned, t.name)
		}
	}
	m.assumeFor(pinned, "replicas", "These topics have too few replicas for a zone outage, which could miss them by luck. "+
		"Their first partition is placed in the zone that fails")
}
