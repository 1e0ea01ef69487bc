package spec

import (
	"fmt"

	"github.com/windtunnel/windtunnel/broker/bugs"
)

// need says whether a key must, may or must not be given.
type need uint8

const (
	never need = iota
	optional
	required
)

// verb defines a fault or an operator's action for the loader, the guarantees and the reference. What it does to a
// simulated cluster is in internal/simfault, and to real processes in package real.
type verb struct {
	name     string
	operator bool
	lasts    need     // the key for
	target   need     // the key target
	kinds    []string // groups of targets: "zone", "nodes"
	options  []string // further keys that it takes
	needs    []string // of those, the ones that must be given
	oneOf    []string // of those, at least one must be given
	once     []string // of those, the ones that happen once, although the verb has others that last
	doc      string

	// Each of the functions may be nil.
	traits func(*Event) trait
	check  func(l *loader, s *Scenario, e *Event, path string) *Error // the verb's own rules
	misses func(*Scenario, *Event) (key, why string)                  // see Scenario.Misses
	change func(*Event) string                                        // see Event.Change
}

// trait is a set of properties of an event. Code that is not about one verb tests these, and never the verb's name.
type trait uint16

const (
	takesDown     trait = 1 << iota // processes end for as long as it lasts
	losesPower                      // and their unsynced data is gone
	freezes                         // processes are paused
	replacesDisk                    // by an empty one, or an old copy
	hitsClients                     // a zone as its target includes the clients there
	needsProcess                    // it has no effect on a node that is down
	setsClock                       // timestamps and ages can be wrong
	slowsCleaners                   // a pass of a log cleaner may last as long as the event
	keepsReplicas                   // every replica goes on following its leader
	permanent                       // a fault that lasts for good unless it has an end
	instant                         // an operator's action that is over as it begins
	restarts                        // processes are shut down cleanly and launched again
	oneAtATime                      // and each only when the one before it is back
	retiresBroker                   // its target leaves the cluster for good
)

func always(t trait) func(*Event) trait { return func(*Event) trait { return t } }

func zoneOutageTraits(e *Event) trait {
	switch e.Mode {
	case "network":
		return hitsClients
	case "power_loss":
		return takesDown | losesPower
	}
	return takesDown
}

func diskTraits(e *Event) (t trait) {
	if e.Lose {
		t |= replacesDisk
	}
	if e.For > 0 {
		t |= needsProcess
	}
	if e.Bandwidth > 0 || e.IOPS > 0 {
		t |= slowsCleaners
	}
	return t
}

// has reports whether an event has any of some traits.
func (e *Event) has(t trait) bool {
	v, _ := findVerb(e.Verb())
	return v.traits != nil && v.traits(e)&t != 0
}

// Verbs lists the names of all faults and operator's actions.
func Verbs() []string { return append(vocabulary("@fault"), vocabulary("@operator")...) }

// verbs is set by init, because its functions look verbs up.
var verbs []verb

func init() { verbs = verbTable() }

func verbTable() []verb {
	return []verb{
		{name: "zone_outage", lasts: required, target: required, kinds: []string{"zone"}, options: []string{"mode"},
			traits: zoneOutageTraits, misses: (*Scenario).missesPackets,
			doc: "A zone fails and comes back."},
		{name: "kill", lasts: optional, target: required, kinds: []string{"zone", "nodes", "clients"}, options: []string{"restart_after"},
			traits: always(takesDown | permanent),
			doc:    "Processes end at once; what they wrote survives in the page cache. A killed consumer does not leave its group. A killed producer loses its unsent records and never learns the outcome of those in flight. Without 'for' or 'restart_after' they stay down."},
		{name: "pause", lasts: required, target: required, kinds: []string{"zone", "nodes", "clients"},
			traits: always(freezes | slowsCleaners),
			doc:    "Processes are paused, as by SIGSTOP or a long garbage collection, and then resume."},
		{name: "power_loss", lasts: optional, target: required, kinds: []string{"zone", "nodes"}, options: []string{"restart_after"},
			traits: always(takesDown | losesPower | permanent),
			doc:    "Machines lose power; unsynced data is gone. Without 'for' or 'restart_after' they stay down."},
		{name: "partition", lasts: required, target: optional, kinds: []string{"zone", "nodes", "clients"}, options: []string{"between", "shape", "direction"},
			oneOf:  []string{"between", "shape"},
			traits: always(hitsClients), check: (*loader).checkPartition, misses: (*Scenario).missesPackets,
			doc: "Packets between two sets are dropped."},
		{name: "link", lasts: required, target: never, options: []string{"between", "zones", "latency", "jitter", "loss", "corrupt", "duplicate", "reorder", "bandwidth"},
			oneOf:  []string{"latency", "jitter", "loss", "corrupt", "duplicate", "reorder", "bandwidth"},
			traits: always(hitsClients), check: (*loader).checkLink, misses: (*Scenario).missesPackets,
			doc: "Links get slower, lossy or narrower."},
		{name: "reset_connections", lasts: never, target: required, kinds: []string{"zone", "nodes", "clients"},
			traits: always(hitsClients | needsProcess),
			doc:    "Every connection of the target is reset once."},
		{name: "hold_rpc", lasts: required, target: never, options: []string{"api", "from", "to"}, needs: []string{"api", "from", "to"},
			traits: always(hitsClients | needsProcess), check: (*loader).checkAPI, misses: (*Scenario).missesRequests,
			doc: "Requests of one kind from one node to another are held back and delivered at the end."},
		{name: "disk", lasts: optional, target: required, kinds: []string{"zone", "nodes"}, options: []string{"latency", "bandwidth", "iops", "full", "error", "bitflip", "truncate", "lose"},
			oneOf: []string{"latency", "bandwidth", "iops", "full", "error", "bitflip", "truncate", "lose"},
			once:  []string{"bitflip", "truncate", "lose"}, traits: diskTraits, check: (*loader).checkDisk,
			doc: "Disks are slow, throttled, full or faulty for a while, or damaged once."},
		{name: "clock", lasts: optional, target: required, kinds: []string{"zone", "nodes"}, options: []string{"bump", "strobe", "period", "drift"},
			oneOf: []string{"bump", "strobe", "drift"},
			once:  []string{"bump"}, traits: always(needsProcess | setsClock), check: (*loader).checkClock, misses: (*Scenario).missesClock,
			doc: "The wall clock jumps, and monotonic time does not; or both run fast or slow."},
		{name: "dns", lasts: optional, target: required, kinds: []string{"zone", "nodes", "clients"}, options: []string{"fail", "change_ip"},
			oneOf: []string{"fail", "change_ip"},
			once:  []string{"change_ip"}, traits: always(hitsClients | needsProcess), check: (*loader).checkNames,
			doc: "DNS lookups fail, or a name gets another address."},
		{name: "stress", lasts: required, target: required, kinds: []string{"zone", "nodes"}, options: []string{"cpu"}, needs: []string{"cpu"},
			traits: always(needsProcess | slowsCleaners),
			doc:    "Other processes use the CPU, so the nodes are slower."},
		{name: "poison_pill", lasts: never, target: never, options: []string{"partition"}, needs: []string{"partition"},
			check: (*loader).checkPill,
			doc:   "The next record of a partition cannot be deserialized. Each group stalls there until its application skips it (on_poison_pill) or an operator resets its offsets (reset_offsets). For share groups use reject instead."},

		{name: "rolling_restart", operator: true, lasts: never, target: optional, kinds: []string{"zone", "nodes"}, options: []string{"gap", "down_for", "wait_for", "change_ip"},
			traits: always(restarts | oneAtATime), check: (*loader).checkDownFor,
			doc: "Nodes are shut down cleanly and restarted one by one, each once the previous one is in sync or ready (wait_for). The default target is every broker."},
		{name: "restart", operator: true, lasts: never, target: required, kinds: []string{"zone", "nodes"}, options: []string{"down_for", "change_ip"},
			traits: always(restarts), check: (*loader).checkDownFor,
			doc: "Nodes are shut down cleanly (SIGTERM), all together and whatever the state of the cluster, and started again at once or after down_for. It lasts until all of them serve again."},
		{name: "move_leader", operator: true, lasts: never, target: never, options: []string{"partition", "to"}, needs: []string{"partition", "to"},
			traits: always(keepsReplicas), check: (*loader).checkMove,
			doc: "A partition's leadership is moved to one of its replicas, by a reassignment to another order and a preferred election."},
		{name: "reassign", operator: true, lasts: never, target: never, options: []string{"partition", "to", "throttle"}, needs: []string{"partition"},
			check: (*loader).checkMove,
			doc:   "A partition moves to the replicas in 'to'. Without 'to', a reassignment in progress is cancelled. It lasts until the added replicas are in sync or, if it removes more than it adds, all target replicas."},
		{name: "add_brokers", operator: true, lasts: never, target: never, options: []string{"zones"}, needs: []string{"zones"},
			doc: "A broker with an empty disk joins in each of the zones. It holds nothing until a reassignment or a new topic gives it replicas. It lasts until all of them serve."},
		{name: "decommission", operator: true, lasts: never, target: required, kinds: []string{"nodes"},
			traits: always(retiresBroker), check: (*loader).checkDecommission,
			doc: "A broker's replicas move to other brokers, in its own zone where possible. It is then shut down and unregistered, which ends the event."},
		{name: "restore_backup", operator: true, lasts: never, target: required, kinds: []string{"zone", "nodes"}, options: []string{"age"}, needs: []string{"age"},
			traits: always(replacesDisk | instant), check: (*loader).checkBackup,
			doc: "The disk of a node is replaced by a backup of the given age. An earlier event must have taken the node down."},
		{name: "alter_config", operator: true, lasts: never, target: never, options: []string{"topic", "config"}, needs: []string{"topic", "config"},
			check: (*loader).checkAlteration, change: (*Event).topicChange,
			doc: "A topic's properties change, as with kafka-configs --alter. Guarantees follow the weakest settings that the topic has during the run. It lasts until the controllers have committed the change."},
		{name: "alter_quota", operator: true, lasts: never, target: never, options: []string{"quota"}, needs: []string{"quota"},
			check: (*loader).checkQuotaChange, change: func(e *Event) string { return e.Quota.String() },
			doc: "The quotas of a client.id change, as with kafka-configs --alter --entity-type clients. It lasts until the controllers have committed the change."},
		{name: "add_partitions", operator: true, lasts: never, target: never, options: []string{"topic", "partitions"}, needs: []string{"topic", "partitions"},
			traits: always(keepsReplicas), check: (*loader).checkGrowth,
			change: func(e *Event) string { return fmt.Sprintf("%s to %d", e.Topic, e.Partitions) },
			doc:    "A topic gets more partitions, as with kafka-topics --alter --partitions. Clients see them at their next metadata refresh (metadata.max.age.ms), and keys move to other partitions. A static member that returns as group leader misses partitions added while it was away (KIP-814). It lasts until each new partition has a leader."},
		{name: "recreate_topic", operator: true, lasts: never, target: never, options: []string{"topic", "partitions", "gap"}, needs: []string{"topic"},
			traits: always(keepsReplicas), change: (*Event).topicChange,
			doc: "A topic is deleted and, after 'gap', created again with its initial properties. The new topic has another id (KIP-516) and must hold none of the old records. Running consumers behave as Java's 4.4 do against Apache Kafka 4.4. They may commit their old position for the new topic and skip the records before it, which the report counts. Or they may wait, even after a restart, until the new topic reaches the old leader epoch and their metadata is refreshed. Resetting the group's offsets ends that. A topic can be recreated once, and no other event may name it. It lasts until every new partition has a leader."},
		{name: "delete_records", operator: true, lasts: never, target: never, options: []string{"partition", "offset"}, needs: []string{"partition"},
			traits: always(keepsReplicas), check: (*loader).checkDeletion, change: (*Event).deletionChange,
			doc: "The oldest records of a partition are deleted, read or not, as with kafka-delete-records. It lasts until the leader reports that every live replica has deleted them."},
		{name: "reset_offsets", operator: true, lasts: never, target: never, options: []string{"group", "topic", "partition", "to_earliest", "to_latest", "by_duration", "shift_by"},
			needs: []string{"group"}, oneOf: []string{"to_earliest", "to_latest", "by_duration", "shift_by"},
			check: (*loader).checkReset, change: (*Event).resetChange,
			doc: "A group's offsets are reset, as with kafka-consumer-groups --reset-offsets: in all its topics, in one topic or in one partition. Its consumers must be stopped at that time, by pauses, start_at or stop_at. After a rewind, every record must be delivered again; skipped records are not delivered. It lasts until the coordinator has the offsets."},
		{name: "upgrade", operator: true, lasts: never, target: never, options: []string{"software", "gap", "features", "release_version"}, oneOf: []string{"software", "features", "release_version"},
			change: func(e *Event) string { return e.Levels.String() },
			doc:    "Nodes are restarted one by one, controllers first, as a newer Kafka release (`windtunnel.kafka.release`), each once all replicas are in sync. Or feature levels are raised, as with kafka-features upgrade, which the controllers refuse while a broker does not support them. It lasts until every node serves again, or the controllers have the levels."},
		{name: "downgrade", operator: true, lasts: never, target: never, options: []string{"software", "gap", "features", "release_version"}, oneOf: []string{"software", "features", "release_version"},
			change: func(e *Event) string { return e.Levels.String() },
			doc:    "The reverse of upgrade. It cancels an upgrade in progress. Kafka cannot go back to a release that does not support the cluster's feature levels, nor past a metadata.version that changed the metadata. Raise levels late to keep a way back."},
		{name: "admin_storm", operator: true, lasts: required, target: never, options: []string{"rate", "partitions", "names"}, needs: []string{"rate", "partitions"},
			traits: always(keepsReplicas), check: (*loader).checkStorm,
			change: func(e *Event) string { return fmt.Sprintf("%d topics of %d partitions", e.Names, e.Partitions) },
			doc:    "Topics named admin-storm-N-M are created and deleted repeatedly, with up to three replicas and a file.delete.delay.ms of 1 s. After 'for' the remaining ones are deleted. It lasts until they are gone from the controllers and the disks."},
	}
}

// knownSwitches are the museum's switches that a scenario may turn on.
func knownSwitches() []string {
	var names []string
	for _, e := range bugs.Exhibits() {
		names = append(names, e.Name)
	}
	return names
}

// findVerb returns the verb of a name, or one without any key.
func findVerb(name string) (*verb, bool) {
	for i := range verbs {
		if verbs[i].name == name {
			return &verbs[i], true
		}
	}
	return &verb{}, false
}

// vocabulary resolves an enum tag: words, or the name of a table.
func vocabulary(tag string) []string {
	var out []string
	switch tag {
	case "@fault", "@operator":
		for _, v := range verbs {
			if v.operator == (tag == "@operator") {
				out = append(out, v.name)
			}
		}
	case "@safety":
		for _, claim := range safetyClaims {
			out = append(out, claim.name)
		}
	}
	return out
}
