package size

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// This file has the settings without which no size survives the loss of a zone.

func rackAwareness(s *spec.Scenario) Prerequisite {
	changes := changeList{{Path: "cluster.brokers.racks", Value: "true"}}
	changes.removePlacement(s)
	return Prerequisite{Changes: changes, Text: "The brokers need rack awareness (broker.rack), and existing topics a reassignment. " +
		"Without racks the replicas of a partition can share a zone, and no size survives the loss of that zone."}
}

// needing returns the demand with a change that leaves its bytes as they are.
func (d *demand) needing(p Prerequisite) *demand {
	changed := *d
	changed.needed = append(slices.Clip(d.needed), p)
	if s, err := withChanges(d.scenario, p.Changes); err == nil { // otherwise the drills fail as before
		changed.scenario = s
	}
	if d.tiered != nil {
		changed.tiered = d.tiered.needing(p)
	}
	return &changed
}

// replicasLeft is how many of a partition's replicas outlast a zone, or a broker if there is one zone.
func replicasLeft(replicas int64, zones int) int64 {
	if zones == 1 {
		return replicas - 1
	}
	return replicas - roundUp(replicas, int64(zones))/int64(zones)
}

// replicatedOffsets returns nil unless __consumer_offsets needs more replicas.
func (d *demand) replicatedOffsets() *Prerequisite {
	const name, usual = "offsets.topic.replication.factor", 3
	settings := &d.scenario.Cluster.Brokers.Settings
	replicas, _ := settings.Number(name)
	wanted := min(usual, int64(len(brokersOf(d.scenario))))
	if replicas >= wanted || replicasLeft(replicas, len(d.zones)) >= settings.TopicDefaults.MinInsyncReplicas {
		return nil
	}
	changes := changeList{{Path: "cluster.brokers.config." + name, Value: fmt.Sprint(wanted)}}
	changes.removeIf(d.scenario.Cluster.OffsetsReplicas != nil, "cluster.offsets_replicas")
	return &Prerequisite{Changes: changes, Text: fmt.Sprintf("__consumer_offsets needs %d replicas, and has %d (%s). "+
		"Otherwise groups stop with one broker, in a cluster of any size. An existing topic needs a reassignment.", wanted, replicas, name)}
}

// fragileTopics returns the topics that a lost zone leaves with fewer replicas than min.insync.replicas.
func (d *demand) fragileTopics() (names []string) {
	for i, t := range d.scenario.Topics {
		if replicasLeft(t.ReplicationFactor, len(d.zones)) < int64(d.scenario.MinInsyncReplicas(&d.scenario.Topics[i])) {
			names = append(names, t.Name)
		}
	}
	return names
}

// isUnreplicated reports whether the user has chosen to survive no loss of a broker.
func (d *demand) isUnreplicated() bool {
	return !slices.ContainsFunc(d.scenario.Topics, func(t spec.Topic) bool { return t.ReplicationFactor > 1 })
}
