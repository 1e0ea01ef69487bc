package spec

import (
	"cmp"
	"fmt"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Levels are those of features, as they are written.
type Levels []KV

// Event is one line of the timeline: a fault or an operator's action. Which
// options a verb takes is in the table verbs.
type Event struct {
	At       time.Duration `key:"at" need:"yes" min:"0s" max:"720h" doc:"When it begins."`
	For      time.Duration `key:"for" default:"0s" min:"0s" max:"720h" doc:"How long it lasts. Every fault that heals needs it."`
	Fault    string        `key:"fault" enum:"@fault" doc:"The fault; see [Faults](#faults)."`
	Operator string        `key:"operator" enum:"@operator" doc:"The operator action; see [Operator actions](#operator-actions)."`
	Target   Target        `key:"target" doc:"What it affects; see [Targets](#targets)."`

	When   string        `key:"when" enum:"before_produce|after_produce|before_commit|after_commit|after_fetch" doc:"simrun exec only: from 'at' on, wait for this moment on one of the program's connections; see [test-your-own-service.md](test-your-own-service.md#hit-the-exact-moment)."`
	Within time.Duration `key:"within" default:"0s" min:"0s" max:"720h" doc:"simrun exec only: begin up to this much later than 'at', as the seed decides."`

	Mode         string        `key:"mode" default:"power_loss" enum:"power_loss|network|kill" doc:"zone_outage: power_loss drops unsynced data, network cuts the zone off, kill stops its processes."`
	RestartAfter time.Duration `key:"restart_after" default:"0s" min:"0s" max:"720h" doc:"kill, power_loss: restart the node after this long; the same as 'for'."`

	Between   [][]string `key:"between" doc:"partition, link: two sets of zones or nodes, for example [[a], [b, c]]."`
	Shape     string     `key:"shape" enum:"halves|majority|bridge|majorities-ring|isolate" doc:"partition: a shape over zones (over brokers when there is one zone), drawn from the seed, instead of 'between'. isolate cuts the target off."`
	Direction string     `key:"direction" default:"both" enum:"both|to|from" doc:"partition, with between or isolate: both ways, only packets to the first set (or the target), or only packets from it."`

	Zones     []string      `key:"zones" repeats:"yes" doc:"link: the two zones whose link degrades, instead of 'between'. add_brokers: the zone of each new broker."`
	Latency   time.Duration `key:"latency" default:"0s" min:"0s" max:"1m" doc:"link: added delay. disk: added to every operation."`
	Jitter    time.Duration `key:"jitter" default:"0s" min:"0s" max:"1m" doc:"link: added to the delay, uniformly from zero to this."`
	Loss      PPM           `key:"loss" default:"0%" doc:"link: share of packets that are lost. TCP turns loss into delay, lower throughput and resets."`
	Duplicate PPM           `key:"duplicate" default:"0%" doc:"link: share of packets sent twice."`
	Reorder   PPM           `key:"reorder" default:"0%" doc:"link: share of packets overtaken by packets of other connections."`
	Corrupt   PPM           `key:"corrupt" default:"0%" doc:"link: share of packets that are corrupted. TCP's checksum drops them, so they count as lost."`
	Bandwidth Bandwidth     `key:"bandwidth" default:"0bit" doc:"link: capacity in each direction during the fault, shared by all affected connections. disk: the device's throughput during the fault, such as 10MB/s. 0bit leaves it unchanged."`

	API  string `key:"api" doc:"hold_rpc: the Kafka request that is held back, for example Fetch."`
	From Target `key:"from" doc:"hold_rpc: the node that sends it."`
	To   Target `key:"to" doc:"hold_rpc: the node that receives it. move_leader: the new leader. reassign: the partition's new replicas, the preferred leader first."`

	Full     bool  `key:"full" default:"false" doc:"disk: writes fail with ENOSPC."`
	Error    PPM   `key:"error" default:"0%" doc:"disk: share of operations that fail with EIO."`
	IOPS     int64 `key:"iops" default:"0" min:"0" max:"10000000" doc:"disk: operations a second while the fault lasts; 0 leaves them as they are."`
	BitFlip  int64 `key:"bitflip" default:"0" min:"0" max:"1000" doc:"disk: bits to flip in segments that are on disk, each in one drawn from the seed."`
	Truncate Size  `key:"truncate" default:"0B" max:"1GiB" doc:"disk: bytes to cut off the newest segment of one partition, drawn from the seed."`
	Lose     bool  `key:"lose" default:"false" doc:"disk: the disk is replaced by an empty one. An earlier event must have taken the node down."`

	Bump   time.Duration `key:"bump" default:"0s" min:"-720h" max:"720h" doc:"clock: moves the wall clock forward, or back if negative, permanently."`
	Strobe time.Duration `key:"strobe" default:"0s" min:"0s" max:"720h" doc:"clock: makes the wall clock jump back and forth by this much during the fault."`
	Period time.Duration `key:"period" default:"1s" min:"1ms" max:"1h" doc:"clock: how often it jumps."`
	Drift  time.Duration `key:"drift" default:"0s" min:"-500ms" max:"500ms" doc:"clock: the wall clock and monotonic time gain this much each second, or lose it if negative. All timeouts of the node shorten or lengthen accordingly."`

	Fail     bool `key:"fail" default:"false" doc:"dns: the target's lookups get no response, and each fails after two attempts of 5s, during which a client does nothing else. Open connections and cached names are not affected."`
	ChangeIP bool `key:"change_ip" default:"false" doc:"dns: the target gets a new IP address, also while it is down. restart, rolling_restart: each node returns with one. Packets to the old address vanish, and a process that has cached it (cluster.network.dns_cache) or got it from metadata (advertised.listeners) keeps using it."`

	CPU PPM `key:"cpu" min:"1%" max:"99.9%" doc:"stress: share of the target's CPU that other processes use. At 50% everything takes twice as long."`

	DownFor time.Duration `key:"down_for" default:"0s" min:"0s" max:"720h" doc:"restart, rolling_restart: how long each node stays down between its clean exit and its launch. Without it, restart launches it at once and rolling_restart after 2s."`
	WaitFor string        `key:"wait_for" default:"in_sync" enum:"in_sync|ready" doc:"rolling_restart: when the next node is restarted. in_sync waits until every replica is in sync; ready only until the node serves, as a readiness probe on its port does."`

	Gap       time.Duration `key:"gap" default:"0s" min:"0s" max:"1h" doc:"rolling_restart, upgrade, downgrade: an extra wait before the next node. recreate_topic: how long the topic does not exist."`
	Partition string        `key:"partition" doc:"move_leader, reassign, poison_pill, delete_records: topic/partition. reset_offsets: limits the reset to this partition."`

	Throttle Size `key:"throttle" per:"second" bare:"yes" default:"0B" max:"1TiB" doc:"reassign: the replication throttle of each broker, as in kafka-reassign-partitions --throttle; 0B is no limit. Traffic to the partition's in-sync replicas counts too. If less is left than producers write, the move never ends."`

	Offset int64 `key:"offset" default:"-1" min:"-1" doc:"delete_records: the first offset to keep; -1 is the high watermark."`

	Age time.Duration `key:"age" min:"1s" max:"720h" doc:"restore_backup: the age of the backup."`

	Topic      string `key:"topic" doc:"add_partitions, alter_config, recreate_topic: the topic. reset_offsets: limits the reset to this topic."`
	Partitions int64  `key:"partitions" min:"1" max:"10000" doc:"add_partitions: the new, larger number of partitions. recreate_topic: the partitions of the new topic, at least and by default those of the old one. admin_storm: the partitions of each topic."`

	Group      string        `key:"group" doc:"reset_offsets: the group."`
	ToEarliest bool          `key:"to_earliest" default:"false" doc:"reset_offsets: to the first record of each partition."`
	ToLatest   bool          `key:"to_latest" default:"false" doc:"reset_offsets: to the end of each partition."`
	ByDuration time.Duration `key:"by_duration" default:"0s" min:"0s" max:"720h" doc:"reset_offsets: to the first record of at most this age."`
	ShiftBy    int64         `key:"shift_by" default:"0" min:"-1000000000000" max:"1000000000000" doc:"reset_offsets: moves the committed offsets forward by this many, or back if negative."`
	Topics     []string      // reset_offsets: those that are meant

	Config   []KV         `key:"config" doc:"alter_config: the topic's new properties. These can change: compression.type, max.message.bytes, min.insync.replicas, retention.bytes, retention.ms, segment.bytes, segment.ms and unclean.leader.election.enable."`
	Settings config.Topic // Config on top of the brokers' defaults

	Quota Quota `key:"quota" doc:"alter_quota: the client and its new quotas. Quotas that are left out are removed."`

	Software       string               `key:"software" doc:"upgrade, downgrade: the Kafka release that the nodes behave as afterwards, 3.6 to 4.4."`
	Features       Levels               `key:"features" doc:"upgrade, downgrade: feature levels, as in kafka-features --feature."`
	ReleaseVersion string               `key:"release_version" doc:"upgrade, downgrade: sets all features to the levels of this release, as kafka-features --release-version does."`
	Release        config.Release       // Software
	Levels         config.FeatureLevels // that change

	Rate  Rate  `key:"rate" doc:"admin_storm: the rate of requests, each of which creates or deletes one topic."`
	Names int64 `key:"names" default:"20" min:"1" max:"1000" doc:"admin_storm: the most topics that exist at a time."`

	Line int // of the file, for reports
}

// Verb is the event's verb, fault or operator's action.
func (e *Event) Verb() string { return cmp.Or(e.Fault, e.Operator) }

// Change says what an operator's action changes, and to what: "orders to 12", "billing orders/3 shift_by 1".
func (e *Event) Change() string {
	if v, _ := findVerb(e.Verb()); v.change != nil {
		return v.change(e)
	}
	return ""
}

func (e *Event) topicChange() string {
	text := e.Topic
	for _, kv := range e.Config {
		text += " " + kv.Name + "=" + kv.Value
	}
	return text
}

func (e *Event) deletionChange() string {
	if e.Offset < 0 {
		return e.Partition
	}
	return fmt.Sprintf("%s before %d", e.Partition, e.Offset)
}

func (e *Event) resetChange() string {
	text := e.Group
	if of := e.Topic + e.Partition; of != "" {
		text += " " + of
	}
	return text + " " + e.resetsTo()
}

// resetsTo is where reset_offsets takes a group.
func (e *Event) resetsTo() string {
	switch {
	case e.ToEarliest:
		return "to_earliest"
	case e.ToLatest:
		return "to_latest"
	case e.ByDuration > 0:
		return "by_duration " + e.ByDuration.String()
	}
	return fmt.Sprintf("shift_by %d", e.ShiftBy)
}

// End is when the event's effect is withdrawn; At for one that has no end.
func (e *Event) End() time.Duration { return e.At + max(e.For, e.RestartAfter) }

// ReplacesDisk tells whether the event puts another disk in the place of what was
// written: an empty one, or an old copy.
func (e *Event) ReplacesDisk() bool { return e.has(replacesDisk) }

// TakesDown tells whether the event stops processes for as long as it lasts.
func (e *Event) TakesDown() bool { return e.has(takesDown) }

// LosesPower tells whether it does so by taking the machines' power, and with it what they have not synced.
func (e *Event) LosesPower() bool { return e.has(losesPower) }

// Damages tells whether the event changes what is on a disk, under a node that runs.
func (e *Event) Damages() bool { return e.BitFlip > 0 || e.Truncate > 0 }

// SetsClock reports whether the event makes the clocks of nodes wrong.
func (e *Event) SetsClock() bool { return e.has(setsClock) }

// HitsClients tells whether a fault is one of the network's, which hits the clients
// of a zone too.
func (e *Event) HitsClients() bool { return e.has(hitsClients) }

// Lasts tells whether the event is in force for a time, and not over as it begins.
func (e *Event) Lasts() bool {
	return e.End() > e.At || e.has(permanent) || e.Operator != "" && !e.has(instant)
}

// LostPackets is the share of a link's packets that do not arrive: those that are
// lost, and those that TCP's checksum drops.
func (e *Event) LostPackets() PPM { return min(e.Loss+e.Corrupt, 1_000_000) }

// APIKey is the key of the request that hold_rpc names.
func (e *Event) APIKey() int16 {
	for key := range int16(kmsg.MaxKey + 1) {
		if kmsg.NameForKey(key) == e.API {
			return key
		}
	}
	panic("scenarios: the loader let the unknown request " + e.API + " pass")
}
