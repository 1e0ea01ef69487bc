package simcluster

import (
	"math"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
)

// The ports of the nodes, on the simulated network.
const (
	ClientPort     = clientPort
	ControllerPort = controllerPort
)

// StartOfTime is the wall clock at instant zero.
const StartOfTime = startOfTime

// OutsideNodes runs other code than Windtunnel's broker on the hosts of the brokers and controllers. The cluster sees less of such
// nodes, so it checks no invariant of the replicas, and models no limit of a process.
type OutsideNodes interface {
	sim.Timeline
	sim.Observer
	// Boot starts a node's process.
	Boot(netsim.HostID) edge.Machine
	// ActiveController is the living leader of the quorum with the highest term.
	ActiveController() (host netsim.HostID, found bool)
	// Serves reports whether a node's present process takes requests.
	Serves(netsim.HostID) bool
	// Applied is the last offset in a controller's metadata log.
	Applied(netsim.HostID) int64
	// LeaderLog returns nil unless a broker has begun the partition's present leader epoch.
	LeaderLog(broker netsim.HostID, t *meta.Topic, index int32) Log
	// DiskFailures is Cluster.DiskFailures, and IsOffline Cluster.IsOffline.
	DiskFailures(netsim.HostID) []DiskFailure
	IsOffline(broker netsim.HostID, topic string, index int32) bool
}

// Log is the offsets of a leader's log.
type Log interface {
	StartOffset() int64
	LastStableOffset() int64
	HighWatermark() int64
	AppendEnd() int64
}

// Leadership is a broker that has begun a leader epoch.
type Leadership struct {
	Broker, Epoch int32
	Start         int64 // the first offset of the epoch
	// StartOf returns where an older epoch starts in the broker's log.
	StartOf func(epoch int32) (offset int64, found bool)
}

// SeesReplicas reports whether the nodes run Windtunnel's broker, whose state the simulator can read.
func (c *Cluster) SeesReplicas() bool { return c.outside == nil }

// Committed takes the metadata of an outside controller, after each change.
func (c *Cluster) Committed(term int32, image *meta.Image) {
	c.observeMetadata(c.World.Now(), term, image)
}

// Elected takes a new leader among the outside brokers, before any client hears from that leader.
func (c *Cluster) Elected(t *meta.Topic, index int32, l Leadership) {
	at := history.At(c.History.TopicIndex(t.Name, t.ID), index)
	if c.predictor.follows(at) && c.predictor.noteLeader(at, l.Broker, l.Epoch) {
		c.predictor.elect(at, l, 0)
	}
}

// LogStart is the log of a leader that has deleted records.
type LogStart struct {
	Epoch int32
	// Start is the first offset of the log, and LocalStart the first that is on the leader's disk.
	Start, LocalStart int64
	LocalBytes        int64
}

// LogStarts takes a higher log start of an outside leader, before any client learns of it.
func (c *Cluster) LogStarts(t *meta.Topic, index int32, l LogStart) {
	at := history.At(c.History.TopicIndex(t.Name, t.ID), index)
	if !c.predictor.follows(at) {
		return
	}
	seen := leaderLog{epoch: l.Epoch, start: l.Start, size: l.LocalBytes}
	tiers := leaderTiers{isTiered: c.Plan.IsTiered(&c.Plan.Incarnations[at.Topic]), start: l.Start, localStart: l.LocalStart}
	if tiers.isTiered {
		seen.size = math.MaxInt64 // the remote part is not known, so only the policy is checked
	}
	c.predictor.moveStart(at, seen, tiers)
}

// IsOffline reports whether a running broker has a replica in a log directory that has failed.
func (c *Cluster) IsOffline(broker netsim.HostID, key log.Partition) bool {
	if !c.SeesReplicas() {
		return c.outside.IsOffline(broker, key.Topic, key.Index)
	}
	return c.Node(broker) != nil && c.Node(broker).Partitions().IsOffline(key)
}

// AdvertisedHost is the name or the address that an outside node must advertise if it boots now.
func (c *Cluster) AdvertisedHost(id netsim.HostID) string { return c.advertisedHost(&c.Hosts[id]) }

func (c *Cluster) outsideHost(id netsim.HostID) sim.HostConfig {
	cfg := c.nodeHost(&c.Hosts[id], nil)
	return sim.HostConfig{
		Boot:      func(sim.BootInfo) edge.Machine { return c.outside.Boot(id) },
		StartTime: cfg.StartTime, Disk: cfg.Disk, Store: cfg.Store, RestartAfterExit: cfg.RestartAfterExit, StayDown: cfg.StayDown,
	}
}
