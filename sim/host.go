package sim

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// State is what a host is doing.
//
//	Off --Start--> Running <--Resume/Pause--> Paused
//	Running, Paused --Kill, Halt, Stopped--> Exited --Start--> Running
//	any --PowerLoss--> Off --PowerOn--> Exited
type State uint8

// The states.
const (
	Off     State = iota // no power: nothing but the stable storage is left
	Exited               // the machine's kernel runs, its process does not
	Running              // the process runs
	Paused               // the process is stopped (SIGSTOP, a long GC); the kernel runs
)

func (s State) String() string { return [...]string{"off", "exited", "running", "paused"}[s] }

// BootInfo is what a new process knows besides its disk.
type BootInfo struct {
	Number int    // 1 is the first boot
	Seed   uint64 // for the process's own randomness, another one at each boot
}

// HostConfig says what runs on a host of the topology, which has the same index.
type HostConfig struct {
	// Boot makes the machine of one boot. Whatever it kept of an earlier boot
	// would be a hole in the simulation: only the disk survives. Nil is a host
	// without a process.
	Boot func(BootInfo) edge.Machine
	Disk *disk.Config // nil is no disk; a machine that then uses it is wrong
	Cost Cost         // processing time; the zero value is none
	// Store is the object store that the machine may use, or nil. Hosts with the same pointer share their objects.
	Store *StoreConfig
	// Processors, if not nil, decides the processing time instead of Cost.
	Processors *Processors
	// Adapter, if not nil, changes Cost or Processors with the host's load. No other host may share either.
	Adapter Adapter
	// RestartAfterExit is when a process that halted, or ended its shutdown, is
	// started again (systemd's RestartSec); zero leaves it down. Kill and
	// PowerLoss have their own Start.
	RestartAfterExit time.Duration
	// RestartAfterHaltMax, if it is larger, lets that wait double with each halt in a row, up to this limit.
	RestartAfterHaltMax time.Duration
	// StartTime is how long a process takes from its launch until it runs; meanwhile the host is
	// Exited and its kernel refuses connections. The boot at time zero takes none.
	StartTime StartTime
	// NetworkThreads, if not 0, is how many threads serve the connections that the process
	// accepts. Each connection belongs to one of them; see threads.go.
	NetworkThreads int
	// StayDown keeps the host off until Start; otherwise it is launched at FirstLaunch.
	StayDown    bool
	FirstLaunch clock.Instant
}

// StartTime is a range from which each launch of a process draws its duration, uniformly.
type StartTime struct{ Min, Max time.Duration }

// Cost is the processing time of a machine. It makes a machine a server with a
// queue: an event is consumed at its arrival when the server is idle, and the
// next one waits until the cost of this one has passed. An idle machine thus
// answers at once, unless Delays is set; a busy one saturates at the rate that the costs allow.
type Cost struct {
	Frame time.Duration // each frame received
	KiB   time.Duration // each KiB of frames received or sent, read or written
	Send  time.Duration // each frame sent
	Disk  time.Duration // each disk result, and each operation submitted
	Conn  time.Duration // each connection opened, failed or closed
	Wake  time.Duration // each wake-up
	// Partition is for each of the Appends and Reads in edge.Work, and Record for each of the Records.
	Partition, Record time.Duration
	// Delays lets the frames of a step leave only when its work is done. It leaves out Frame, which netsim.Host.ReadTime stands for.
	Delays bool
}

// BrokerCost is a process that a single thread drives: about 150,000 small requests a second,
// or 2 GB/s. It is not measured. Scenarios use it for controllers; their brokers have Processors.
func BrokerCost() Cost {
	return Cost{Frame: 3 * time.Microsecond, KiB: 400 * time.Nanosecond, Send: 2 * time.Microsecond,
		Disk: time.Microsecond, Conn: 20 * time.Microsecond, Wake: time.Microsecond}
}

// of returns the cost of one step; received is the length of what came with
// the event, which the machine may have released.
func (c *Cost) of(ev *edge.Event, received int, e *edge.Effects) time.Duration {
	var t time.Duration
	bytes := received
	switch ev.Kind {
	case edge.EventFrame:
		t = c.Frame
	case edge.EventDisk:
		t = c.Disk
	case edge.EventWake:
		t = c.Wake
	case edge.EventConnOpened, edge.EventConnFailed, edge.EventConnClosed:
		t = c.Conn
	}
	for i := range e.Sends {
		t += c.Send
		bytes += sendLength(&e.Sends[i])
	}
	for i := range e.Disk {
		t += c.Disk
		for j := range e.Disk[i].Data {
			bytes += e.Disk[i].Data[j].Len()
		}
	}
	t += c.Partition*time.Duration(e.Work.Appends+e.Work.Reads) + c.Record*time.Duration(e.Work.Records)
	return t + c.KiB*time.Duration(bytes)/1024
}

// chargeOneThread is World.charge for a host with a Cost.
func (h *host) chargeOneThread(now clock.Instant, ev *edge.Event, received int, e *edge.Effects, x *Passage) time.Duration {
	c := &h.cfg.Cost
	work := c.of(ev, received, e)
	worked := h.slowed(work + h.unpaid)
	h.unpaid = 0
	h.busyUntil = now.Add(worked)
	h.pools.cores.busy += worked
	if !c.Delays || len(e.Sends) == 0 {
		return worked
	}
	if ev.Kind == edge.EventFrame {
		work -= c.Frame
	}
	for i := range e.Sends {
		work -= c.Send + perKiB(c.KiB, sendLength(&e.Sends[i]))
	}
	for i := range e.Sends {
		bytes := perKiB(c.KiB, sendLength(&e.Sends[i]))
		work += c.Send
		x.sends, x.paces = append(x.sends, Delay{Worked: h.slowed(work)}), append(x.paces, h.slowed(bytes))
		work += bytes
	}
	return worked
}

const million = 1_000_000

// slowed returns how long some work takes on a processor of which others take their share: with half of it gone, twice as long.
func (h *host) slowed(cost time.Duration) time.Duration {
	if h.stress == 0 {
		return cost
	}
	return cost * million / (million - time.Duration(h.stress))
}

// inboxMax bounds the events that wait for a busy or paused machine. Peers'
// limits of requests in flight keep far below it; a simulation that reaches it
// offers load without any such limit, which no TCP window would admit.
const inboxMax = 1 << 20

// arrival is an event on its way to a busy or paused machine.
type arrival struct {
	at       clock.Instant
	transfer netsim.Transfer
	event    edge.Event
}

// inbox is a ring of waiting events.
type inbox struct {
	ring []arrival
	head int
	n    int
}

func (b *inbox) push(at clock.Instant, ev *edge.Event) *arrival {
	if b.n == len(b.ring) {
		if b.n >= inboxMax {
			panic(fmt.Sprintf("sim: %d events wait for one machine, at most %d can", b.n, inboxMax))
		}
		ring := make([]arrival, max(16, 2*b.n))
		for i := range b.n {
			ring[i] = b.ring[(b.head+i)%len(b.ring)]
		}
		b.ring, b.head = ring, 0
	}
	a := &b.ring[(b.head+b.n)%len(b.ring)]
	a.at = at
	a.event = *ev
	b.n++
	return a
}

// pop moves the first event to ev.
func (b *inbox) pop(ev *edge.Event) (transfer netsim.Transfer) {
	a := &b.ring[b.head]
	*ev = a.event
	transfer = a.transfer
	*a = arrival{}
	b.head = (b.head + 1) % len(b.ring)
	if b.n--; b.n == 0 {
		b.head = 0 // the next one finds its memory in the processor's cache
	}
	return transfer
}

func (b *inbox) first() clock.Instant {
	if b.n == 0 {
		return clock.Never
	}
	return b.ring[b.head].at
}

// clear forgets what waits.
func (b *inbox) clear() {
	var ev edge.Event
	for b.n > 0 {
		b.pop(&ev)
		releaseEvent(&ev)
	}
}

// releaseEvent gives back what nobody will consume.
func releaseEvent(ev *edge.Event) {
	if ev.Frame != nil {
		ev.Frame.Release()
	}
	if ev.Disk.Data != nil {
		ev.Disk.Data.Release()
	}
	releaseStoreResult(ev.Store)
}

// host is one machine of the world.
type host struct {
	id      netsim.HostID
	name    string
	cfg     HostConfig
	state   State
	machine edge.Machine
	// inspector is nil of a machine that wants none; verdict is the last one on a
	// request, opinion on an answer, whose memory is used again.
	inspector edge.Inspector
	brief     any // what the machine has told its inspector
	verdict   edge.Verdict
	opinion   edge.Verdict
	boots     int
	halts     int
	backoff   time.Duration // after its last halt
	halted    string        // why, the last time
	haltErr   error
	disk      *disk.Disk
	clock     *clock.NodeClock

	random    rand.PCG      // for the times of its threads
	collected time.Duration // the work of the appends that wait for the next write of their logs
	young     generation
	pressure  HeapPressure
	pauses    int64
	// pausedFrom and pausedUntil are the last garbage collection.
	pausedFrom, pausedUntil clock.Instant

	threads   networkThreads
	inbox     inbox
	busyUntil clock.Instant
	pools     pools
	load      recentLoad
	unpaid    time.Duration // processing time of renewed polls, which the next step takes
	dialed    bool          // a lookup may be blocking the process
	worked    time.Duration // on the last event, if the machine wants to know
	stress    int64         // parts per million of its processor that others take
	hasVisits bool          // see ChargeVisits
	stressed  int64         // steps that took longer for it
	wish      clock.Instant // the wake-up wanted, in the node's time
	wake      clock.Instant // the same in true time
	last      clock.Instant // the node's time at its last event
	startAt   clock.Instant // of the next boot
	launching bool          // the process has been launched, and runs at startAt
	launches  int
	launched  clock.Instant // when the last launch was
	shutdown  time.Duration // after Stopped: when to start again; negative: as configured

	store storeClient
}

// next is when the machine's own source has something to do.
func (h *host) next() clock.Instant {
	if h.state != Running {
		return h.startAt
	}
	at := min(h.inbox.first(), h.wake)
	if at == clock.Never {
		return at
	}
	return max(at, h.busyUntil)
}

// inspect lets the machine's inspector look at a frame before the Step that
// consumes it, as a real host does.
func (h *host) inspect(ev *edge.Event) {
	if !ev.Inbound {
		if ev.Verdict = h.inspector.InspectAnswer(ev.Frame, h.opinion); ev.Verdict != nil {
			h.opinion = ev.Verdict
		}
		return
	}
	if ev.Verdict = h.inspector.Inspect(ev.Frame, h.brief, h.verdict); ev.Verdict != nil {
		h.verdict = ev.Verdict
	}
}
