package recorder

import (
	"cmp"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// Host is the recording of a node or a client.
type Host struct {
	watch      bool // a controller, or a broker that is starting: each step may change its state
	ready      bool // a broker has served since its start; a controller is active
	starting   bool // a broker has been launched and has not served yet, however often it was killed since
	registered bool // the controller has accepted the broker's current process
	state      sim.State
	exit       Event // how the process ends, if it does now

	Events []Event
	// Truncated is set if older events were dropped.
	Truncated bool
	// Blocked holds the waits of a producer's application, and of a broker from its launch until it serves.
	Blocked Track
	// FullDisk describes the disk when it first refused a write for lack of space; nil if it never did.
	FullDisk *FullDisk
	Usage    Usage
	// Limits are those that a client's processes have met. They are complete after Finish.
	Limits client.Limits

	isProducer bool
	trips      int  // that a producer has begun and not ended
	trip       trip // that a broker has
	load       processorLoad

	limits    *client.Limits   // of the running process
	slowUntil clock.Instant    // when the last operation ends that a fault of the disk has delayed
	process   *broker.Node     // the newest, which stays readable when it has ended
	consumer  *client.Consumer // the same of a consumer
	// formerMember is the member id of a consumer's last process, while the coordinator may still have it.
	formerMember string
	conns        map[netsim.HostID][]edge.ConnID // that a broker has dialed
}

// Event is a change of a host's state.
type Event struct {
	At   clock.Instant
	Kind EventKind
	Text string // the message of Halted
}

// EventKind classifies an Event.
type EventKind uint8

// The kinds of event.
const (
	Started EventKind = iota
	Ready             // a broker serves for the first time after its start
	Paused
	Resumed
	ShuttingDown
	Stopped
	Halted
	Killed
	PowerLoss
	Fenced
	Unfenced
	Shrunk // leaders removed the broker from ISRs because it lagged
	BecameActive
	Resigned
)

// eventsMax bounds the events of one host.
const eventsMax = 1024

func (h *Host) add(e Event) {
	if n := len(h.Events); e.Kind == Shrunk && n > 0 && h.Events[n-1].Kind == Shrunk && e.At.Sub(h.Events[n-1].At) < time.Second/10 {
		return // other partitions of the same change
	}
	if len(h.Events) == eventsMax {
		h.Events, h.Truncated = slices.Delete(h.Events, 0, eventsMax/2), true
	}
	h.Events = append(h.Events, e)
}

// Last returns the newest event of some kinds up to an instant.
func (h *Host) Last(until clock.Instant, kinds ...EventKind) (Event, bool) {
	for _, e := range slices.Backward(h.Events) {
		if e.At <= until && slices.Contains(kinds, e.Kind) {
			return e, true
		}
	}
	return Event{}, false
}

// Next returns the oldest event of some kinds within a time.
func (h *Host) Next(from, to clock.Instant, kinds ...EventKind) (Event, bool) {
	for _, e := range h.Events {
		if e.At >= from && e.At <= to && slices.Contains(kinds, e.Kind) {
			return e, true
		}
	}
	return Event{}, false
}

// watchNode looks at a controller, or at a broker that is starting, after one of its steps.
func (r *Recorder) watchNode(now clock.Instant, id netsim.HostID) {
	h := &r.Hosts[id]
	if r.cluster.Hosts[id].Role == simcluster.RoleBroker {
		if h.process.Ready() {
			h.add(Event{At: now, Kind: Ready})
			h.ready, h.watch, r.sampler.changed = true, false, true
		}
		return
	}
	k := h.process.Controller()
	if !k.IsActive() {
		if r.active == id && h.ready {
			h.ready = false
			h.add(Event{At: now, Kind: Resigned})
		}
		return
	}
	if k.Term() > r.term {
		if r.active != NoHost {
			r.noteChange(now, Change{What: ControllerChanged, Node: r.active})
			r.Hosts[r.active].add(Event{At: now, Kind: Resigned})
		}
		r.active, r.term, h.ready = id, k.Term(), true
		h.add(Event{At: now, Kind: BecameActive})
	}
	if image := k.Image(); image != r.image && image.Offset > r.image.Offset {
		r.applyImage(now, image)
	}
}

// processEnded keeps what the logs of a broker held when its process ended.
func (r *Recorder) processEnded(now clock.Instant, id netsim.HostID) {
	h := &r.Hosts[id]
	if h.process != nil && h.process.Partitions() != nil {
		for _, replica := range h.process.Partitions().Partitions() {
			r.noteCrash(now, id, replica)
		}
	}
	if h.consumer != nil && (!h.consumer.Closed() || h.consumer.StaysWhenClosed()) {
		h.formerMember = cmp.Or(h.consumer.MemberID(), h.formerMember)
	}
	h.process, h.consumer, h.watch, h.ready = nil, nil, false, false
	h.collectLimits()
	clear(h.conns)
}

func (h *Host) collectLimits() {
	if h.limits != nil {
		h.Limits.Add(h.limits)
		h.limits = nil
	}
}

// noteConnection keeps a connection that a broker has dialed, so that its fetches can be followed.
func (r *Recorder) noteConnection(id netsim.HostID, conn edge.ConnID) {
	h, net := &r.Hosts[id], r.cluster.World.Network()
	peer, open := net.Peer(id, conn)
	if !open {
		return
	}
	if h.conns == nil {
		h.conns = map[netsim.HostID][]edge.ConnID{}
	}
	h.conns[peer] = append(slices.DeleteFunc(h.conns[peer], func(c edge.ConnID) bool {
		_, open := net.Peer(id, c)
		return !open
	}), conn)
}
