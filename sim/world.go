package sim

import (
	"fmt"
	"io"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// Config describes a world.
type Config struct {
	Seed     uint64
	Topology netsim.Topology // valid (netsim.Topology.Validate)
	Hosts    []HostConfig    // one for each host of the topology
	Start    clock.Wall      // wall time at instant zero
	// Timelines act on the world from outside: faults, load phases, sampling.
	Timelines []Timeline
	Observers []Observer
	// TraceTo receives a line for everything that happens; nil is none.
	TraceTo io.Writer
	// Storage says how the contents of all disks are kept. It changes nothing that happens.
	Storage disk.Storage
	// TraceOrigin is the instant that the trace calls 0. Earlier lines have negative times.
	TraceOrigin clock.Instant
	// RequestNames names the API keys that Kafka does not have, for the trace.
	RequestNames map[int16]string
}

// Timeline is a source of actions on the world. Among sources that are due at
// the same instant the order is that in which they asked.
type Timeline interface {
	// Next is when Act wants to be called; clock.Never if not any more.
	Next() clock.Instant
	// Act is called at that instant and may use all methods of the world but
	// Run and StepOne. Afterwards Next must be later, or Never.
	Act(now clock.Instant, w *World)
}

// Observer sees everything and changes nothing.
type Observer interface {
	// Stepped is called after each step of a machine and before its effects are
	// performed. Event and effects are valid during the call; ev.Frame still is.
	Stepped(now clock.Instant, h netsim.HostID, ev *edge.Event, e *edge.Effects)
	// Changed is called after a host has changed its state, with the reason.
	Changed(now clock.Instant, h netsim.HostID, s State, why string)
}

// The sources of the queue: first the network, then two for each host, then the
// timelines, and last the object stores.
const sourceNetwork = source(0)

func sourceDisk(h netsim.HostID) source    { return source(1 + 2*h) }
func sourceMachine(h netsim.HostID) source { return source(2 + 2*h) }

// standingMax bounds the events of one instant.
const standingMax = 1 << 24

// World is one simulated world.
type World struct {
	cfg      Config
	streams  Streams
	queue    *queue
	clock    *clock.Virtual
	net      *netsim.Network
	hosts    []host
	archive  *disk.Archive
	trace    Trace
	standing int // events since time has moved

	delivery netsim.Delivery // has the event that is being handled; each source of events overwrites the whole delivery
	effects  edge.Effects
	passage  Passage
	inStep   bool

	sockets  []socket // by netsim.Slot
	noSocket socket

	storeRequests []*storeRequest // of all hosts, oldest first
}

// New builds a world at instant zero. Hosts boot with the first step.
func New(cfg Config) *World {
	if len(cfg.Hosts) != len(cfg.Topology.Hosts) {
		panic(fmt.Sprintf("sim: %d host configurations for %d hosts", len(cfg.Hosts), len(cfg.Topology.Hosts)))
	}
	n := len(cfg.Hosts)
	w := &World{
		cfg: cfg, streams: Streams(cfg.Seed), hosts: make([]host, n), trace: newTrace(cfg.Seed),
		queue: newQueue(2 + 2*n + len(cfg.Timelines)), clock: clock.NewVirtual(cfg.Start, n),
	}
	w.net = netsim.New(cfg.Topology, w.streams.Seed("network", 0))
	w.effects.Buffers = w.net.Pool()
	names := make([]string, n)
	w.archive = disk.NewArchive()
	w.archive.Configure(cfg.Storage)
	for i := range w.hosts {
		names[i] = cfg.Topology.Hosts[i].Name
		id := netsim.HostID(i)
		w.hosts[i] = host{id: id, name: names[i], cfg: cfg.Hosts[i], state: Exited, clock: w.clock.Node(i),
			wish: clock.Never, wake: clock.Never, startAt: clock.Never}
		h := &w.hosts[i]
		h.threads.all = make([]thread, h.cfg.NetworkThreads)
		if h.cfg.Processors != nil {
			h.pools, h.random = newPools(h.cfg.Processors), *w.streams.New("threads", i)
		}
		if h.cfg.Disk != nil {
			h.disk = disk.New(*h.cfg.Disk, w.streams.Seed("disk", i))
			h.disk.Share(w.archive, w.net.Pool())
		}
		if h.cfg.Store != nil {
			w.connectStore(h)
		}
		if h.cfg.Boot != nil && !h.cfg.StayDown {
			h.startAt = h.cfg.FirstLaunch
			w.queue.set(sourceMachine(id), h.startAt)
		}
	}
	for i, t := range cfg.Timelines {
		w.queue.set(w.sourceTimeline(i), t.Next())
	}
	if cfg.TraceTo != nil {
		w.trace.text = newTextTrace(&cfg, names)
	}
	return w
}

func (w *World) sourceTimeline(i int) source { return source(1 + 2*len(w.hosts) + i) }

// Now returns the true time.
func (w *World) Now() clock.Instant { return w.clock.Now() }

// Hosts returns the number of hosts.
func (w *World) Hosts() int { return len(w.hosts) }

// Name returns a host's name.
func (w *World) Name(h netsim.HostID) string { return w.hosts[h].name }

// Host returns the host with that name.
func (w *World) Host(name string) (netsim.HostID, bool) { return w.net.Host(name) }

// State returns what a host is doing.
func (w *World) State(h netsim.HostID) State { return w.hosts[h].state }

// Starts tells whether a host's process does not run and is going to be started.
func (w *World) Starts(h netsim.HostID) bool { return w.hosts[h].startAt != clock.Never }

// Launching tells whether a host's process has been launched and is within its StartTime.
func (w *World) Launching(h netsim.HostID) bool { return w.hosts[h].launching }

// StartedAt returns when a host's process was last launched, which is its StartTime before it ran.
func (w *World) StartedAt(h netsim.HostID) clock.Instant { return w.hosts[h].launched }

// Boots returns how often a host's process has been started.
func (w *World) Boots(h netsim.HostID) int { return w.hosts[h].boots }

// HaltError returns the error with which a host's process last gave up by itself, or nil.
func (w *World) HaltError(h netsim.HostID) error { return w.hosts[h].haltErr }

// Halts returns how often a host's process has given up by itself, and why the last time.
func (w *World) Halts(h netsim.HostID) (count int, why string) {
	return w.hosts[h].halts, w.hosts[h].halted
}

// Machine returns the process of a host, for observers; nil if none runs.
func (w *World) Machine(h netsim.HostID) edge.Machine { return w.hosts[h].machine }

// Disk returns a host's disk, to read or to disturb it; nil if it has none.
func (w *World) Disk(h netsim.HostID) *disk.Disk { return w.hosts[h].disk }

// Archive returns the store of all disks' packed contents.
func (w *World) Archive() *disk.Archive { return w.archive }

// Network returns the network, to read or to disturb it.
func (w *World) Network() *netsim.Network { return w.net }

// Trace returns the run's fingerprint.
func (w *World) Trace() *Trace { return &w.trace }

// Next returns when something happens next.
func (w *World) Next() clock.Instant {
	_, at := w.queue.next()
	return at
}

// Run lets everything happen that happens until then, that instant included,
// and leaves the time at it.
func (w *World) Run(until clock.Instant) {
	for w.Next() <= until {
		w.StepOne()
	}
	w.clock.Advance(until)
}

// StepOne lets the next thing happen, of which Next has said that there is one.
func (w *World) StepOne() { w.step(w.queue.next()) }

func (w *World) step(s source, at clock.Instant) {
	now := w.clock.Now()
	if at > now {
		now = at
		w.clock.Advance(now)
		w.standing = 0
	} else if w.standing++; w.standing > standingMax {
		panic(fmt.Sprintf("sim: %d events at %v, the last of source %d: somebody asks for the present again and again",
			w.standing, now, s))
	}
	switch {
	case s == sourceNetwork:
		if w.net.Pop(now, &w.delivery) {
			w.arrive(now, &w.hosts[w.delivery.To])
		}
		w.networkMoved()
	case int(s) > 2*len(w.hosts):
		w.stepOutside(now, s)
	default:
		h := &w.hosts[(s-1)/2]
		if s == sourceMachine(h.id) {
			w.turn(now, h)
			return
		}
		w.delivery.Event = edge.Event{}
		w.delivery.Event.Kind = edge.EventDisk
		if h.disk.PopInto(now, &w.delivery.Event.Disk) {
			w.arrive(now, h)
		}
		w.queue.set(s, h.disk.Next())
	}
}

// stepOutside is the turn of a timeline, or of the object stores.
func (w *World) stepOutside(now clock.Instant, s source) {
	if s == w.sourceStore() {
		w.stepStore(now)
		return
	}
	t := w.cfg.Timelines[int(s)-1-2*len(w.hosts)]
	t.Act(now, w)
	next := t.Next()
	if next <= now {
		panic(fmt.Sprintf("sim: timeline wants to act at %v again, now is %v", next, now))
	}
	w.queue.set(s, next)
	w.networkMoved()
}

// arrive hands the event to a machine, or to its inbox if it is busy or paused.
func (w *World) arrive(now clock.Instant, h *host) {
	if h.state == Running && h.inbox.n == 0 && h.busyUntil <= now && !w.inLookup(h) {
		w.consume(now, h)
		return
	}
	if h.state != Running && h.state != Paused {
		releaseEvent(&w.delivery.Event)
	} else {
		h.inbox.push(now, &w.delivery.Event).transfer = w.delivery.Transfer
		w.machineMoved(h)
	}
	w.delivery.Transfer = netsim.Transfer{}
}

// turn is the machine's own source: a boot, a wake-up, or the next event of
// the inbox, whichever was due first.
func (w *World) turn(now clock.Instant, h *host) {
	switch {
	case h.state != Running:
		w.launch(now, h)
	case w.inLookup(h):
		w.machineMoved(h)
	case h.inbox.first() <= h.wake:
		waited := now.Sub(h.inbox.first())
		w.delivery.Transfer = h.inbox.pop(&w.delivery.Event)
		w.delivery.Transfer.Held += waited
		w.consume(now, h)
	default:
		w.delivery.Event, w.delivery.Transfer = edge.Event{Kind: edge.EventWake}, netsim.Transfer{Held: max(now.Sub(h.wake), 0)}
		h.wish, h.wake = clock.Never, clock.Never
		w.consume(now, h)
	}
}

// inLookup reports whether a DNS lookup blocks a host's process, and keeps the process busy until the lookup times out.
func (w *World) inLookup(h *host) bool {
	if !h.dialed {
		return false
	}
	until := w.net.BlockedUntil(h.id)
	if h.dialed = until != 0; h.dialed {
		h.busyUntil = max(h.busyUntil, until+1) // the network goes first
	}
	return h.dialed
}

// consume lets the machine consume the event and performs what it asks for.
func (w *World) consume(now clock.Instant, h *host) {
	if w.inStep {
		panic("sim: a machine steps within another one's step")
	}
	w.inStep = true
	ev, e := &w.delivery.Event, &w.effects
	ev.Now, ev.Wall = h.clock.Now(now), h.clock.Wall(now)
	if ev.Now < h.last {
		panic(fmt.Sprintf("sim: monotonic time of %s went back from %v to %v", h.name, h.last, ev.Now))
	}
	h.last = ev.Now
	ev.Spent = h.worked
	frame := ev.Frame
	length := 0
	if frame != nil {
		length = frame.Len()
		frame.Retain() // for the observers; the machine may release its own
	}
	if ev.Disk.Data != nil {
		length = ev.Disk.Data.Len()
	}
	w.trace.arrived(now, h.id, ev)
	if frame != nil && h.inspector != nil {
		h.inspect(ev)
	}
	e.Reset()
	h.machine.Step(ev, e)
	w.trace.answered(now, h.id, e)
	worked := w.charge(now, h, ev, length, e)
	for _, o := range w.cfg.Observers {
		o.Stepped(now, h.id, ev, e)
	}
	if frame != nil {
		frame.Release()
	}
	if h.worked = 0; e.Timed {
		h.worked = worked
	}
	if h.threads.serving = 0; ev.Inbound {
		h.threads.serving = ev.Conn
	}
	w.delivery.Transfer = netsim.Transfer{}
	w.inStep = false
	w.perform(now, h, e)
}

// perform carries out a machine's effects, in the order of their fields.
func (w *World) perform(now clock.Instant, h *host, e *edge.Effects) {
	if e.Brief != nil {
		h.brief = e.Brief
	}
	if len(e.Disk) > 0 {
		if h.disk == nil {
			panic(fmt.Sprintf("sim: %s has no disk and asks for %v", h.name, e.Disk[0].Kind))
		}
		cold := h.disk.ColdUntil()
		w.passage.submit(now, h.disk, e.Disk)
		if h.disk.ColdUntil() != cold {
			w.blockThread(h, h.disk.ColdUntil())
		}
		w.queue.set(sourceDisk(h.id), h.disk.Next())
	}
	if len(e.Store) > 0 {
		w.submitStoreOps(now, h, e.Store)
	}
	if len(e.Sends)+len(e.Dials)+len(e.Close)+len(e.Settled) > 0 {
		for _, s := range e.Settled {
			w.net.Read(now, h.id, s)
		}
		for i := range e.Sends {
			w.net.Write(now, h.id, &e.Sends[i], w.passage.writing(i))
			e.GiveBackSend(&e.Sends[i])
		}
		for i := range e.Dials {
			w.net.Dial(now, h.id, e.Dials[i])
			h.dialed = true
		}
		for _, c := range e.Close {
			w.net.Close(now, h.id, c)
		}
		w.networkMoved()
	}
	h.wish, h.wake = e.Wake, h.clock.True(e.Wake)
	switch {
	case e.Halt != "":
		w.halt(now, h, e.Halt, e.HaltErr)
	case e.Stopped && h.shutdown < 0:
		w.exit(now, h, "stopped", h.cfg.RestartAfterExit)
	case e.Stopped:
		w.exit(now, h, "stopped", h.shutdown)
	default:
		w.machineMoved(h)
	}
}

func (w *World) halt(now clock.Instant, h *host, why string, err error) {
	after := h.shutdown // of a process that halts instead of stopping
	if after < 0 {
		after = h.nextBackoff(now)
	}
	h.halts++
	h.halted, h.haltErr = why, err
	w.exit(now, h, "halted: "+why, after)
}

func (w *World) machineMoved(h *host) { w.queue.set(sourceMachine(h.id), h.next()) }
func (w *World) networkMoved()        { w.queue.setFirst(w.net.Next()) }
