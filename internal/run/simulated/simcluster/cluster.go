package simcluster

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/controller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/check/crosscluster"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/traffic"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
	"github.com/windtunnel/windtunnel/sim/disk"
	"github.com/windtunnel/windtunnel/sim/invariant"
)

// Cluster is a simulated cluster with its clients.
type Cluster struct {
	*Layout
	Plan  *plan.Cluster
	World *sim.World
	// Joint and Tracked are nil unless the cluster is one of several.
	Joint      *Joint
	Tracked    *crosscluster.Cluster
	History    *history.History
	Invariants *invariant.Checker
	Observer   *Observer // of the scenario's clients
	// ProducerObserver and ConsumerObserver are the Observer as clients get it. A test can put a tap in between.
	ProducerObserver func(producer int32) client.ProducerObserver
	ConsumerObserver interface {
		client.ConsumerObserver
		client.ShareObserver
	}
	FinalRead *FinalRead
	Admin     *client.Admin // it boots with the cluster, long before the first event
	AdminHost netsim.HostID

	// What the fault injector has done for good:
	Decommissioned []netsim.HostID
	DownForGood    []netsim.HostID
	Pills          Pills

	// LongestOffsetsLoad is the longest time in which some broker was loading the history of __consumer_offsets.
	LongestOffsetsLoad time.Duration
	offsetsLoadedAt    clock.Instant

	// TraceError is set if a trace could not be read to its end. The run then has no verdict.
	TraceError error

	traces    []*traffic.Trace // by entry of producers
	operator  Operator
	outside   OutsideNodes       // nil if the nodes run Windtunnel's broker
	producers []*client.Producer // the newest process of each, by number
	predictor *predictor
	limits    *limits
	store     *sim.StoreConfig
	uploads   *uploads         // nil without a tiered topic
	minISR    map[string]int   // by topic: the lowest that it has in the run
	indexOf   map[string]int32 // of each topic in the scenario, which may have thousands
	metadata  metadata

	eagerStorage bool
	checkerSpill disk.Spill
	checkerStore *archiveStore
	pacer        func(producer int32) client.Pacer
	renewsPolls  bool // see sim.World.RenewPoll

	login spec.Login // of external clients; empty if they need none
}

// New lays out the hosts of a scenario. Start builds the rest.
func New(s *plan.Cluster) *Cluster {
	c := &Cluster{Layout: newLayout(s), Plan: s, indexOf: map[string]int32{}, metadata: newMetadata()}
	c.store, c.uploads = storeConfig(s), newUploads(s)
	brokers := &s.Brokers.Settings
	c.minISR = map[string]int{"__transaction_state": int(brokers.TransactionStateMinISR), "__share_group_state": int(brokers.ShareCoordinator.TopicMinISR)}
	mark.If(brokers.ShareCoordinator.TopicMinISR < brokers.TopicDefaults.MinInsyncReplicas, "fewer-in-sync-than-the-default")
	c.minISR[remotelog.Topic] = s.RemoteMetadataMinISR()
	c.minISR[offsetsTopic] = int(brokers.TopicDefaults.MinInsyncReplicas)
	for i := range s.Topics {
		c.minISR[s.Topics[i].Name] = s.MinInsyncReplicas(&s.Topics[i])
	}
	for i := range slices.Backward(s.Topics) { // a topic that is created again has its name twice
		c.indexOf[s.Topics[i].Name] = int32(i)
	}
	c.producers = make([]*client.Producer, c.countProducers())
	return c
}

// Options are what Start needs besides the scenario.
type Options struct {
	Seed      uint64
	TraceTo   io.Writer
	Timelines []sim.Timeline // they act in this order at equal times
	Operator  Operator
	// Spill takes old contents of the disks, and CheckerSpill those of the checker of logs. nil keeps them in memory.
	Spill, CheckerSpill disk.Spill
	// EagerStorage packs and spills everything at once, so that a small test covers what only large runs need.
	EagerStorage bool
	Observers    []sim.Observer // they see each step after the cluster
	// Outside replaces Windtunnel's broker on all nodes, unless it is nil.
	Outside OutsideNodes
	// Pacer gives the pace of the producer with a number; nil in an exact run.
	Pacer func(producer int32) client.Pacer
}

// Start builds the world. Its hosts boot with its first step.
func (c *Cluster) Start(o Options) error {
	cfg, err := c.worldConfig(o, c.Topology(c.Plan))
	if err != nil {
		return err
	}
	return c.populate(sim.New(cfg), &cfg)
}

// worldConfig describes a world in which only the cluster's own hosts run.
func (c *Cluster) worldConfig(o Options, topology netsim.Topology) (cfg sim.Config, err error) {
	if err := c.openTraces(); err != nil {
		return cfg, err
	}
	c.pacer, c.outside = o.Pacer, o.Outside
	c.renewsPolls = (c.Large() || o.Pacer != nil) && !c.countsRequests()
	if err := topology.Validate(); err != nil {
		return cfg, fmt.Errorf("%s: cannot build the network: %w", c.Plan.File, err)
	}
	cfg = sim.Config{
		Seed: o.Seed, Topology: topology, Start: startOfTime, TraceTo: o.TraceTo,
		Timelines: append(slices.Clip(o.Timelines), newDeployment(c)), Observers: append([]sim.Observer{c}, o.Observers...),
		TraceOrigin: history.Origin, RequestNames: map[int16]string{
			controller.KeyMetadataFetch: "MetadataFetch", controller.KeyRaft: "Raft",
			remotelog.KeyCatalog: "RemoteCatalog", remotelog.KeyRestorePoint: "RestorePoint",
		},
	}
	cfg.Storage, c.eagerStorage = disk.Storage{Packer: new(client.BatchPacker), Spill: o.Spill, Eager: o.EagerStorage}, o.EagerStorage
	c.checkerSpill = o.CheckerSpill
	for i := range c.Hosts {
		cfg.Hosts = append(cfg.Hosts, c.hostConfig(netsim.HostID(i)))
	}
	if c.Plan.HasHistory() {
		cfg.Timelines = append(cfg.Timelines, &leaderBalancer{cluster: c, next: clock.Instant(balanceEvery)})
	}
	if c.limits = newLimits(c); c.SeesReplicas() {
		cfg.Timelines = append(cfg.Timelines, c.limits)
	} else {
		cfg.Timelines, cfg.Observers = append(cfg.Timelines, c.outside), append(cfg.Observers, c.outside)
	}
	c.operator = o.Operator
	return cfg, nil
}

// populate attaches the cluster to a world, and gives its topics their history.
func (c *Cluster) populate(w *sim.World, cfg *sim.Config) error {
	c.Attach(w)
	if c.Plan.HasHistory() {
		if err := c.preload(cfg); err != nil {
			return err
		}
	}
	c.setInitialCommits()
	c.History.SampleWindows()
	return nil
}

// Attach connects the cluster to a world with its hosts.
func (c *Cluster) Attach(w *sim.World) {
	c.World, c.checkerStore = w, newCheckerStore(c.checkerSpill, c.eagerStorage)
	config := history.Config{Plan: c.Plan, Clock: worldClock{w}, Store: c.checkerStore, OwnsStore: true}
	if c.eagerStorage {
		config.ResidentPages = 1
	}
	if c.Joint != nil {
		config.Beside = c.Joint.Clusters[0].History
	}
	c.History = history.New(config)
	c.predictor = newPredictor(c.History, &archiveStore{archive: w.Archive()})
	if c.eagerStorage {
		c.predictor.storage.recentMax = recentAckedMin
	}
	c.Invariants = c.NewInvariants()
	c.Observer = newObserver(c)
	c.ProducerObserver, c.ConsumerObserver = c.Observer.Of, c.Observer
	c.FinalRead = newFinalRead(c)
}

// worldClock orders observations by the simulator's events.
type worldClock struct{ *sim.World }

func (w worldClock) Event() uint64 { return w.Trace().Events() }

// Stepped implements sim.Observer.
func (c *Cluster) Stepped(now clock.Instant, h netsim.HostID, ev *edge.Event, e *edge.Effects) {
	if c.Hosts[h].Role == RoleController {
		c.observeController(now, h)
	} else if c.Plan.OffsetsHistory.Size > 0 {
		c.observeCoordinators(now)
	}
	if ev.Inbound && ev.Frame != nil {
		c.Observer.noteLeave(now, ev.Frame)
	}
	if e.Halt != "" {
		c.halted(h)
	}
	c.Invariants.Stepped(now, h, ev, e)
}

// Changed implements sim.Observer.
func (c *Cluster) Changed(now clock.Instant, h netsim.HostID, s sim.State, why string) {
	c.Invariants.Changed(now, h, s, why)
}

// Producer is the newest process of a producer, dead or alive; nil before its first boot. The numbers of the producers
// of consumers that copy follow those of the scenario's.
func (c *Cluster) Producer(number int) *client.Producer { return c.producers[number] }

// LivingProducers yields the producers whose process exists, with their numbers.
func (c *Cluster) LivingProducers() iter.Seq2[int, *client.Producer] {
	return func(yield func(int, *client.Producer) bool) {
		for i, hosts := range [][]netsim.HostID{c.Producers, c.Consumers} {
			for n, h := range hosts {
				if p := client.ProducerOf(c.World.Machine(h)); p != nil && !yield(i*len(c.Producers)+n, p) {
					return
				}
			}
		}
	}
}

// ProducersIdle reports whether no living producer has work left.
func (c *Cluster) ProducersIdle() bool {
	for _, p := range c.LivingProducers() {
		if c.busy(p) {
			return false
		}
	}
	return c.changelogsWritten()
}

// busy reports whether a producer has work left. An application that waits in initTransactions has begun no batch.
func (c *Cluster) busy(p *client.Producer) bool {
	blocked, _ := p.Blocked(c.World.Now())
	return !p.Drained() || blocked == client.WaitTransaction
}

// Consumer is a reader's process; nil if none runs.
func (c *Cluster) Consumer(reader int32) *client.Consumer {
	return client.ConsumerOf(c.World.Machine(c.Consumers[reader]))
}

// Poll gives the history what no client can observe: where the records of producers with acks=0 are, and whether
// partitions have leaders and would take writes. Call it every second.
func (c *Cluster) Poll() {
	for t := range c.History.Topics {
		if !c.History.Topics[t].NoAcks {
			continue
		}
		for p := range c.History.Topics[t].Partitions {
			if leader := c.LeaderLog(history.At(t, p)); leader != nil {
				c.History.Appended(history.At(t, p), leader.HighWatermark())
			}
		}
	}
	c.pollWritable()
	c.pollLeaders()
	c.pollGone()
	c.pollUploads()
}

func (c *Cluster) pollLeaders() {
	h := c.History
	if len(h.Groups) == 0 || len(h.Faults.Windows) == 0 {
		return
	}
	for t := range h.Topics {
		if !h.Topics[t].Subscribed() {
			continue
		}
		for p := range h.Topics[t].Existing {
			at := history.At(t, p)
			h.Led(at, !h.Topics[t].Exists() || c.hasRunningLeader(at))
		}
	}
}

func (c *Cluster) pollWritable() {
	for t := range c.History.Topics {
		for p := range c.History.Topics[t].Partitions {
			at := history.At(t, p)
			seen := c.History.Partition(at)
			c.History.Writable(at, seen.Produce.Waiting() && c.Writable(at) && (!seen.Untried() || c.producersReach(at)))
		}
	}
}

// producersReach reports whether no fault stands between a writable partition's leader and the producers of its topic.
func (c *Cluster) producersReach(p lin.Partition) bool {
	leader, _ := c.Broker(c.Registration(p).Leader)
	network := c.World.Network()
	return !slices.ContainsFunc(c.Producers, func(id netsim.HostID) bool {
		return c.Plan.Workload.Producers[c.Hosts[id].Entry].Writes(c.History.Topics[p.Topic].Name) && network.Separates(id, leader)
	})
}

// Finish gives the history what is still in flight at the end of the run.
func (c *Cluster) Finish() {
	h := c.History
	c.pollWritable()
	for t := range h.Topics {
		for p := range h.Topics[t].Partitions {
			if at := history.At(t, p); c.UnderMinISR(at) {
				h.Checkers.Transactions.Closed(at)
			}
		}
	}
	for number, p := range c.LivingProducers() {
		h.Producer(int32(number)).Busy = c.busy(p)
		for _, b := range p.Undecided() {
			h.StillWaiting(history.At(b.Topic, b.Partition), c.Observer.dueOf(b.Intended))
		}
		if first, open := p.Open(); open { // a group that copies may not have finished
			h.Checkers.Transactions.Open(lin.BatchID(first))
		}
	}
}

// Describe adds the nodes, the object store and the traffic between zones to a result.
func (c *Cluster) Describe(res *reports.Result) {
	leaders, replicas := map[int32]int{}, ReplicaCounts(c.metadata.committed)
	for _, t := range c.metadata.committed.Topics {
		for _, p := range t.Partitions {
			leaders[p.Leader]++
		}
	}
	for i := range c.Hosts {
		h := &c.Hosts[i]
		if h.Role.IsTool() || h.Role == RoleForeign {
			continue
		}
		node := reports.Node{Name: h.Name, Zone: c.Plan.Qualified(h.Zone), Role: h.Role.String(), Boots: c.World.Boots(netsim.HostID(i))}
		if h.Role == RoleBroker {
			node.Leaders, node.Replicas = leaders[h.NodeID], replicas[h.NodeID]
		}
		res.Nodes = append(res.Nodes, node)
		if halt := c.HaltOf(netsim.HostID(i)); halt.Count > 0 {
			res.Halts = append(res.Halts, halt)
		}
		res.FailedDisks = append(res.FailedDisks, c.describeFailedDisks(netsim.HostID(i))...)
	}
	c.describeStore(res)
	stats := c.World.Network().Stats()
	for i, from := range stats.Zones {
		for j, to := range stats.Zones {
			res.ZoneTraffic = append(res.ZoneTraffic, reports.ZoneTraffic{From: from, To: to, Bytes: stats.BytesByZonePair[i*len(stats.Zones)+j]})
		}
	}
}

// MetadataLost reports whether a node has halted because the quorum lost committed metadata.
func (c *Cluster) MetadataLost() bool {
	return slices.ContainsFunc(slices.Concat(c.Controllers, c.Brokers), func(h netsim.HostID) bool {
		return errors.Is(c.World.HaltError(h), meta.ErrLost)
	})
}

// HaltOf describes how often a host's process has exited by itself, and why the last time.
func (c *Cluster) HaltOf(id netsim.HostID) reports.Halt {
	halt := reports.Halt{Node: c.Hosts[id].Name}
	halt.Count, halt.Why = c.World.Halts(id)
	switch failure, _ := errors.AsType[edge.DiskFailure](c.World.HaltError(id)); {
	case failure.Err == edge.ErrNoSpace:
		halt.Cause = reports.HaltDiskFull
	case failure.Err == edge.ErrIO && failure.Op == edge.OpSync:
		halt.Cause = reports.HaltSyncFailed
	}
	return halt
}
