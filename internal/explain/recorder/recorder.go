// Package recorder records the state of a simulated cluster over time, and what its clients wait for.
//
// It works like a sampling profiler. Between two events it looks at every partition, group and producer that is
// waiting, and follows the wait through the client, the network and the brokers to its root: a Wait. Changes of nodes,
// leaders and ISRs are recorded exactly. It only reads the simulation, so it never changes a trace hash, and every list
// that it keeps has a maximum. Package cause turns the recording into words.
package recorder

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// The mean time between two samples.
const (
	stepWaiting = 50 * time.Millisecond  // after a sample that found a long wait
	stepQuiet   = 250 * time.Millisecond // otherwise
	stepMax     = time.Second
	longWait    = 100 * time.Millisecond
)

// A sample may diagnose freeWork waits. For each further one, the next sample waits for eventsPerWork events of the
// simulation, but not beyond stepMax. That keeps the recorder's share of the CPU time small in any cluster.
const (
	freeWork      = 32
	eventsPerWork = 12
	scansPerWork  = 32 // looking at a partition that does not wait is that much cheaper
)

// Recorder records one run. It implements sim.Observer.
type Recorder struct {
	Hosts      []Host        // by netsim.HostID
	Partitions [][]Partition // as history.Topics
	Groups     []Group
	// The waits behind the cluster's stalls of the same names.
	UnderReplicated, UnderMinISR, Admin Track
	Coordinators                        Track
	Profile                             Profile
	Breakdown                           Breakdown
	Changes                             Changes
	Users                               Users
	PeakUploads                         [phase.Count]UploadBacklog
	// CrossZone holds the bytes that each client exchanged with other zones, and that each node received from nodes
	// there. It costs time for every frame, so it is nil unless a threshold is about cross_zone_bytes.
	CrossZone []int64

	cluster   *simcluster.Cluster
	image     *meta.Image // the newest that a controller has committed
	active    netsim.HostID
	term      int32
	sampler   sampler
	waits     *diagnosis
	lastPause history.Span // of any broker, for a garbage collection
}

// New returns a recorder that must be one of the cluster's observers. Call Start once the cluster has been started.
func New(c *simcluster.Cluster) *Recorder {
	r := &Recorder{cluster: c, Hosts: make([]Host, len(c.Hosts)), image: meta.Empty(), active: NoHost, term: -1, Changes: Changes{}, Users: Users{}}
	r.sampler.next = clock.Never
	for _, id := range c.Producers {
		r.Hosts[id].isProducer = true
	}
	return r
}

// Start prepares the recording of the history's topics and groups.
func (r *Recorder) Start() {
	h := r.cluster.History
	r.sampler.next, r.sampler.last = history.Origin, history.Origin
	r.waits, r.Profile = newDiagnosis(r), newProfile(h.Plan)
	if metric.Asserted(h.Plan, "cross_zone_bytes", "") || metric.Asserted(h.Plan, "cross_zone_bytes", "total") {
		r.CountCrossZone()
	}
	total := 0
	for t := range h.Topics {
		r.Partitions = append(r.Partitions, make([]Partition, len(h.Topics[t].Partitions)))
		total += len(h.Topics[t].Partitions)
	}
	r.sampler.statesMax = min(max(partitionStatesMax/max(total, 1), statesLeast), statesMost)
	r.Groups = make([]Group, len(h.Groups))
	for i := range r.Groups {
		r.Groups[i].Partitions = make([][]GroupPartition, len(h.Topics))
		for t := range h.Topics {
			if h.Groups[i].Subscribed[t] {
				r.Groups[i].Partitions[t] = make([]GroupPartition, len(h.Topics[t].Partitions))
			}
		}
	}
}

// Advance takes the samples that are due before the next event of the simulation.
func (r *Recorder) Advance(next clock.Instant) {
	if next > r.sampler.next {
		r.sampleBefore(next)
	}
}

// Stepped implements sim.Observer. It runs after every event, so it returns at once unless something rare happened.
func (r *Recorder) Stepped(now clock.Instant, id netsim.HostID, ev *edge.Event, e *edge.Effects) {
	h := &r.Hosts[id]
	if h.watch {
		r.watchNode(now, id)
	}
	switch {
	case h.isProducer:
		r.followProducer(now, id, ev, e)
	case h.trip.stage == toBroker || h.trip.stage == inBroker:
		r.followBroker(now, h, ev, e)
	}
	if r.cluster.World.Passage().Pause > 0 {
		p := r.cluster.World.Processor(now, id)
		r.lastPause = history.Span{From: p.PausedFrom, To: p.PausedUntil}
		if r.waits != nil && now >= history.Origin { // a pause is too short for the usual samples, so it gets one at each end
			r.sampler.next = min(r.sampler.next, p.PausedFrom)
		}
	}
	if e.Halt != "" || e.Stopped {
		h.exit = Event{Kind: Stopped}
		if e.Halt != "" {
			h.exit = Event{Kind: Halted, Text: e.Halt}
		}
	}
	switch ev.Kind {
	case edge.EventFrame:
		if r.CrossZone != nil {
			r.noteFrame(id, ev)
		}
		if len(e.Disk) > 0 && e.Disk[0].Kind == edge.OpRead && ev.Inbound {
			r.noteRead(id, ev.Conn, e.Disk)
		}
		if len(e.Store) > 0 {
			r.noteUploads(id, e.Store)
		}
	case edge.EventDisk:
		if ev.Disk.Err == edge.ErrNoSpace {
			r.noteFullDisk(now, id)
		}
	case edge.EventConnOpened:
		if ev.Dial != 0 && r.cluster.Hosts[id].Role == simcluster.RoleBroker {
			r.noteConnection(id, ev.Conn)
		}
	case edge.EventShutdown:
		h.add(Event{At: now, Kind: ShuttingDown})
	}
}

// Changed implements sim.Observer.
func (r *Recorder) Changed(now clock.Instant, id netsim.HostID, state sim.State, _ string) {
	h := &r.Hosts[id]
	was := h.state
	h.state, r.sampler.changed = state, true
	switch {
	case state == sim.Running && was == sim.Paused:
		h.add(Event{At: now, Kind: Resumed})
	case state == sim.Running:
		h.add(Event{At: now, Kind: Started})
		h.process, h.ready, h.registered, h.exit = r.cluster.Node(id), false, false, Event{Kind: Killed}
		h.watch, h.consumer = h.process != nil, client.ConsumerOf(r.cluster.World.Machine(id))
		h.limits = client.LimitsOf(r.cluster.World.Machine(id))
	case state == sim.Paused:
		h.add(Event{At: now, Kind: Paused})
	case state == sim.Off:
		h.add(Event{At: now, Kind: PowerLoss})
		r.processEnded(now, id)
	case was != sim.Off:
		h.exit.At = now
		h.add(h.exit)
		r.processEnded(now, id)
	}
}

// Finish closes what is still open at the end of the run.
func (r *Recorder) Finish() {
	for t := range r.Partitions {
		for p := range r.Partitions[t] {
			r.Partitions[t][p].Produce.close()
			r.Partitions[t][p].Upload.close()
		}
	}
	for i := range r.Groups {
		g := &r.Groups[i]
		g.Unstable.close()
		for t := range g.Partitions {
			for p := range g.Partitions[t] {
				g.Partitions[t][p].Fetch.close()
			}
		}
	}
	for i := range r.Hosts {
		r.Hosts[i].Blocked.close()
		r.Hosts[i].collectLimits()
	}
	r.UnderReplicated.close()
	r.UnderMinISR.close()
	r.Admin.close()
	r.Coordinators.close()
}
