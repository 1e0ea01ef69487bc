// Package host drives one machine of the core (a broker, a controller, or both)
// with the real world: TCP, TLS, files, an object store and the system's clock.
//
// One goroutine at a time calls Step and performs the effects: whoever has the
// turn. Readers and writers of connections, dialers and disk workers hand over
// what they have through one inbox; if nobody has the turn, they take it. The package knows no Kafka: it carries length-prefixed frames and disk
// operations. It never decides anything that a machine could decide.
package host

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
)

// Config is what a host needs to know before it drives a machine.
type Config struct {
	Dir       string   // data directory; it exists
	MoreDirs  []string // the further data directories
	Listeners []Listener
	// Security holds what is not sent in plain text, by the machine's number of
	// the listener: of those above, and of other nodes' that it dials.
	Security map[edge.Listener]*Security
	Limits   Limits
	Logger   *slog.Logger
	Store    ObjectStore // without one, every operation on the object store fails
}

// Listener is an address on which the host accepts connections.
type Listener struct {
	Number edge.Listener // what the machine knows it by
	Name   string        // for logs
	Nodes  bool          // clients have no business there
	Socket net.Listener  // bound by the caller, who thereby knows its port; closed by the host

	StrangerBytes int // largest frame of a peer that the machine does not trust yet; 0 is that of all others
}

// Host is one process's side of a machine. It is made by Open, runs once, and
// is then spent.
type Host struct {
	cfg    Config
	limits Limits
	log    *slog.Logger
	clock  *clock.System
	unlock func() error
	inbox  inbox
	disk   *disk
	store  *store
	// buffers is what frames and disk reads are read into. Fresh memory would be
	// cleared by the collector and mapped by the kernel before it is overwritten,
	// which costs more than reading does.
	buffers *edge.Pool
	memory  *budget
	unread  atomic.Int64 // bytes that clients have not taken yet
	doors   *doors
	tracked tracker
	machine edge.Machine
	// inspected is the machine if it wants frames inspected, inspectors those for
	// requests that no reader uses, scout says which requests need one, and brief is what
	// the machine has told them.
	inspected  edge.Inspected
	brief      atomic.Value
	inspectors chan edge.Inspector
	scout      edge.Inspector

	// turn is held by whoever drives the machine. What follows is of the turn alone.
	turn     sync.Mutex
	round    round
	effects  edge.Effects
	event    edge.Event
	conns    map[edge.ConnID]*connection
	dirty    []*connection // have something to write since the last round
	wake     clock.Instant
	timer    *time.Timer
	armed    clock.Instant // what the timer is set for
	last     clock.Instant
	worked   time.Duration // on the last event, if the machine wants to know
	stopping bool
	ended    bool
	failure  error // why it has ended, nil after a controlled shutdown

	dialing context.Context // ends when the host stops
	giveUp  context.CancelFunc
	tasks   sync.WaitGroup // goroutines of listeners, connections, dials and the object store
}

// ErrHalted is wrapped by the error of a machine that ended its process because
// it could not go on, as a broker does whose log directory fails.
var ErrHalted = errors.New("halted")

// ErrForced is the error of a shutdown that did not end by itself.
var ErrForced = errors.New("shutdown was interrupted")

// Open takes the data directories for this process. Nothing is accepted or read
// before Run.
func Open(cfg Config) (*Host, error) {
	dirs := newVolumes(append([]string{cfg.Dir}, cfg.MoreDirs...))
	unlock, err := dirs.lock()
	if err != nil {
		return nil, err
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	h := &Host{
		cfg: cfg, limits: cfg.Limits.orDefaults(), log: cfg.Logger, clock: clock.NewSystem(), unlock: unlock,
		conns: make(map[edge.ConnID]*connection), wake: clock.Never, armed: clock.Never, timer: time.NewTimer(time.Hour),
	}
	h.inbox.init()
	h.tracked = tracker{open: make(map[*connection]struct{}), empty: make(chan struct{})}
	h.memory = newBudget(h.limits.InFlightBytes)
	h.doors = newDoors(h.limits)
	h.buffers = edge.NewSharedPool(new(sync.Mutex))
	h.buffers.Keep(int(h.limits.InFlightBytes / pooledPart))
	files := newFiles(dirs, h.buffers, h.log)
	files.descriptorsMax = func() int { return h.limits.files(h.doors.count()) }
	h.disk = newDisk(files, h.diskDone)
	h.store = &store{
		objects: cfg.Store, volumes: dirs, buffers: h.buffers, stallTime: storeStallTime,
		calls: make(chan struct{}, storeCallsMax), counts: make(map[StoreOutcome]StoreCount),
	}
	h.dialing, h.giveUp = context.WithCancel(context.Background())
	return h, nil
}

// Close gives the data directory back if Run was never called.
func (h *Host) Close() error {
	h.closeSockets()
	return h.unlock()
}

// Run boots the machine and drives it until it has stopped. It returns nil
// after a controlled shutdown, or an error that wraps ErrHalted or ErrForced: then the
// process must end.
// When ctx ends, the machine is asked for a controlled shutdown (see Shutdown).
func (h *Host) Run(ctx context.Context, m edge.Machine) error {
	h.machine = m
	if inspected, ok := m.(edge.Inspected); ok {
		h.inspected, h.inspectors, h.scout = inspected, make(chan edge.Inspector, runtime.GOMAXPROCS(0)), inspected.NewInspector()
		for range cap(h.inspectors) {
			h.inspectors <- inspected.NewInspector()
		}
	}
	for i := range h.cfg.Listeners {
		l := h.cfg.Listeners[i]
		h.tasks.Go(func() { h.accept(&l) })
	}
	stop := context.AfterFunc(ctx, h.Shutdown)
	defer stop()
	err := h.drive()
	h.giveUp()
	h.closeSockets()
	h.closeConnections(err == nil)
	h.memory.close()
	h.tasks.Wait()
	if err == nil {
		err = h.finish()
	}
	return err
}

// finish waits for the disk at the end of a controlled shutdown, unless that is cut short.
// Whatever else ends a node may be the disk's fault, which then perhaps never answers: the
// directory stays this process's until it has ended, since a write may be under way.
func (h *Host) finish() error {
	done := make(chan struct{})
	go func() {
		h.disk.close()
		close(done)
	}()
	for {
		select {
		case <-done:
			return h.unlock()
		case <-h.inbox.wakeup:
			if h.inbox.told(forcedToStop) {
				return ErrForced
			}
		}
	}
}

// Shutdown asks the machine for a controlled shutdown, which may take five minutes;
// the second call ends it at once.
func (h *Host) Shutdown() {
	if h.inbox.signal(askedToStop) {
		time.AfterFunc(shutdownTime, func() { h.inbox.signal(forcedToStop) })
		return
	}
	h.inbox.signal(forcedToStop)
}

// View runs look as one who drives the machine does, between two of its steps,
// and waits for it. It must not change the machine, but for settings that the
// machine lets be replaced between two steps. After the end of Run, look is not
// called and the error says so.
func (h *Host) View(ctx context.Context, look func()) error {
	done := make(chan struct{})
	if !h.inbox.view(func() { look(); close(done) }) {
		return ErrStopped
	}
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for the node: %w", ctx.Err())
	}
}

// ErrStopped is View's error after the end of Run.
var ErrStopped = errors.New("the node has stopped")

// SetDiskBytes bounds what each data directory may hold from now on: further
// writes fail as on a full disk. 0 is no bound.
func (h *Host) SetDiskBytes(bytesMax int64) {
	for _, d := range h.disk.files.volumes {
		d.quota.set(bytesMax)
	}
}

func (h *Host) closeSockets() {
	for i := range h.cfg.Listeners {
		// A socket that cannot be closed is closed by the process's end.
		_ = h.cfg.Listeners[i].Socket.Close()
	}
}
