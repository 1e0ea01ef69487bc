package size

import (
	"maps"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// demand is a load and its data, without the headroom.
type demand struct {
	// scenario has neither a timeline nor history.
	scenario *spec.Scenario
	capacity.Load
	// retained has the bytes of one copy of each topic on the brokers, and remote those in the object store.
	retained map[string]int64
	remote   map[string]float64
	// tiered is the same load with further tiered topics, or nil. Its tieringChanges have tiered them.
	tiered         *demand
	tieringChanges changeList
	// written has the bytes a second of each topic.
	written map[string]float64
	// needed has the changes that scenario has received, because no size passes without them.
	needed []Prerequisite
	// zones has those with brokers.
	zones []string
	// assumesQuorum is set if the user's controllers would lose their majority with a zone, and those of scenario do not.
	assumesQuorum bool
	// These are as in Options.
	spreadsPartitions, assumesClients bool
	rebuildMax                        time.Duration
	// hasSmallPeak is set for a saving by compression, whose records take four times as long to simulate.
	hasSmallPeak bool
}

func newDemand(s *spec.Scenario) *demand {
	d := &demand{scenario: drill.InProduction(s), written: map[string]float64{}, remote: map[string]float64{}}
	d.Load, d.retained = capacity.LoadOf(d.scenario), capacity.Kept(d.scenario)
	for i, t := range d.scenario.Topics {
		d.written[t.Name] = d.scenario.WrittenTo(t.Name).Bytes
		d.remote[t.Name] = capacity.TierOf(d.scenario, &t).Remote
		d.scenario.Topics[i].History = spec.History{}
	}
	for i := range d.scenario.Workload.Consumers {
		d.scenario.Workload.Consumers[i].Lag = nil
	}
	for _, n := range brokersOf(s) {
		d.zones = lists.AppendNew(d.zones, n.Zone)
	}
	if len(d.zones) > 1 && slices.ContainsFunc(d.zones, func(zone string) bool { return losesQuorum(&s.Cluster, zone) }) {
		// No size cures that, so the drills get the quorum of a provider.
		managed := changeList{{Path: "cluster.managed_by", Value: spec.ByMSK}}
		managed.removeIf(s.Cluster.Controllers.CombinedWith != nil, "cluster.controllers.combined_with")
		if assumed, err := withChanges(d.scenario, managed); err == nil {
			d.scenario, d.assumesQuorum = assumed, true
		}
	}
	if len(d.zones) > 1 && !s.Cluster.HasRacks() {
		d = d.needing(rackAwareness(s))
	}
	if needed := d.replicatedOffsets(); needed != nil {
		d = d.needing(*needed)
	}
	return d
}

// leadersMin is the fewest assumed partitions for each broker. With fewer, the leaders of a lost broker could not spread.
const leadersMin = 6

// on returns the demand on so many brokers. Assumed partitions are rounded up, so that no broker is idle or has more than the others.
func (d *demand) on(brokers int) *demand {
	if !d.spreadsPartitions {
		return d
	}
	spread, s := *d, *d.scenario
	spread.scenario, spread.retained, s.Topics = &s, maps.Clone(d.retained), slices.Clone(s.Topics)
	for i := range s.Topics {
		s.Topics[i].Partitions = roundUp(max(s.Topics[i].Partitions, leadersMin*int64(brokers)), int64(brokers))
	}
	if d.assumesClients {
		s.Workload.Producers = slices.Clone(s.Workload.Producers)
		s.Workload.Producers[0] = withAmpleBuffer(s.Workload.Producers[0], s.Topics[0].Partitions)
	}
	before := capacity.Kept(d.scenario)
	for name, bytes := range capacity.Kept(&s) { // each further partition keeps up to a segment
		spread.retained[name] += bytes - before[name]
	}
	return &spread
}

func losesQuorum(c *spec.Cluster, zone string) bool {
	controllers, failing := c.NodeNames(func(n spec.Node) bool { return n.Controller }), c.FailingWith(zone)
	lost := lists.Filter(controllers, func(name string) bool { return slices.Contains(failing, name) })
	return c.ManagedBy != spec.ByCompose && 2*len(lost) >= len(controllers)
}

func brokersOf(s *spec.Scenario) []spec.Node {
	return slices.DeleteFunc(s.Cluster.Nodes(), func(n spec.Node) bool { return n.Controller })
}

// brokersMin is the least number of brokers that can hold all replicas, with the same number in each zone.
func (d *demand) brokersMin() int {
	ofOffsets, _ := d.scenario.Cluster.Brokers.Settings.Number("offsets.topic.replication.factor")
	replicas := max(2, min(ofOffsets, int64(len(brokersOf(d.scenario)))))
	for _, t := range d.scenario.Topics {
		replicas = max(replicas, t.ReplicationFactor)
	}
	if capacity.HasUploads(d.scenario) {
		replicas = max(replicas, d.scenario.Cluster.Brokers.Settings.Tiering.TopicReplicationFactor)
	}
	return roundUp(int(replicas), len(d.zones))
}

func roundUp[T ~int | ~int64](n, step T) T { return (n + step - 1) / step * step }
