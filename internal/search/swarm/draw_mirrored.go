package swarm

import (
	"fmt"
	"strings"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// mirrored takes the seed, the brokers of each cluster, the latency, the partitions, the mirrors, the rate, the consumers with their
// protocol, and the timeline. Whatever is drawn, the group must receive every record that still exists.
const mirrored = `
name: swarm
description: Two clusters with a mirror, under random faults and failovers.
seed: %d
duration: 130s
settle: 3m
clusters:
  main: { zones: 3, controllers: 3, brokers: { count: %d, config: { min.insync.replicas: 2 } } }
  standby: { zones: 3, controllers: 3, brokers: { count: %d, config: { min.insync.replicas: 2 } } }
links: [{ between: [main, standby], latency: %s }]
topics: { t: { partitions: %d, replication.factor: 3 } }
mirrors: [%s]
workload:
  producers: [{ name: p, topic: t, rate: %d/s }]
  consumers: [{ name: c, group: g, topic: t, count: %d, config: { auto.offset.reset: earliest, group.protocol: %s } }]
timeline: [%s]
expect: { loss: predicted, thresholds: { skipped_records: "count==0", recovery_point: "max<2m" } }
`

// DrawMirrored is Draw for a scenario with two clusters, one or two mirrors, faults of all of them, and mostly a failover.
func DrawMirrored(t *rapid.T) *spec.Scenario {
	d := &drawer{t: t}
	returns := d.flip("a mirror for the way back")
	mirrors := d.mirror("name: out, from: main, to: standby", !returns && d.flip("identity"))
	if returns {
		mirrors += ", " + d.mirror("name: back, from: standby, to: main", false)
	}
	text := fmt.Sprintf(mirrored, rapid.Uint32().Draw(t, "seed"), d.number("brokers", 3, 4), d.number("brokers", 3, 4),
		d.millis("latency", 1, 120), d.number("partitions", 1, 4), mirrors, d.number("rate", 5, 40),
		d.number("consumers", 1, clientsMax), pick(d, "protocol", "classic", "consumer"),
		strings.Join(append(d.faultsOfRegions(), d.failovers(returns)...), ", "))
	s, err := spec.Load([]byte(text), FileName)
	if err != nil {
		t.Fatalf("the loader refuses what was drawn: %v\n%s", err, text)
	}
	return s
}

func (d *drawer) mirror(flow string, identity bool) string {
	policy := "DefaultReplicationPolicy"
	if identity {
		policy = "IdentityReplicationPolicy"
	}
	return fmt.Sprintf("{ %s, zone: %s, config: { replication.factor: 3, replication.policy.class: %s, tasks.max: %d, offset.lag.max: %d, "+
		"sync.group.offsets.enabled: %t, sync.group.offsets.interval.seconds: %d, emit.checkpoints.interval.seconds: %d, "+
		"offset.flush.interval.ms: %d, offset-syncs.topic.location: %s } }",
		flow, pick(d, "zone", "standby/a", "main/a"), policy, d.number("tasks", 1, 3), pick(d, "lag", 100, 10, 0),
		d.often("group sync", 4), d.number("sync", 1, 30), d.number("checkpoints", 1, 30),
		1000*d.number("flush", 1, 60), pick(d, "syncs", "source", "target"))
}

// faultsOfRegions draws up to three faults, one after the other, before the first failover.
func (d *drawer) faultsOfRegions() (events []string) {
	const pauseMirror = "pause, target: { mirror: out }"
	mayBeStarting := false
	for i := range d.number("faults", 0, 3) {
		fault := pick(d, "fault", "kill, target: { mirror: out }", pauseMirror,
			"partition, between: [[main], [standby]]", "link, between: [[main], [standby]], latency: 200ms, loss: 2%",
			"kill, target: { node: main/broker-1 }", "kill, target: { node: standby/broker-2 }", "pause, target: { node: standby/broker-1 }",
			"power_loss, target: { zone: main/a }", "power_loss, target: { zone: standby/a }")
		if fault == pauseMirror && mayBeStarting { // there is no process to pause yet
			fault = "kill, target: { mirror: out }"
		}
		mayBeStarting = strings.HasPrefix(fault, "power_loss") || strings.HasPrefix(fault, "kill, target: { mirror")
		events = append(events, fmt.Sprintf("{ at: %ds, for: %s, fault: %s }", 2+18*i+d.number("at", 0, 4), d.seconds("for", 1, 12), fault))
	}
	return events
}

func (d *drawer) failovers(returns bool) []string {
	move := func(when string) string {
		start := pick(d, "offsets", "offsets: synced", "offsets: checkpoints", "offsets: reset", "by_duration: 3m")
		return fmt.Sprintf("{ %s, operator: fail_over, %s, down_for: %s }", when, start, d.seconds("down_for", 0, 5))
	}
	switch {
	case !d.often("a failover", 5):
		return nil
	case d.flip("the region is lost"):
		return []string{"{ at: 58s, fault: power_loss, target: { cluster: main } }", move("at: 65s, to: standby")}
	case returns:
		return []string{move("at: 60s, to: standby"), move("at: 105s, to: main")}
	}
	return []string{move("at: 60s, to: standby")}
}
