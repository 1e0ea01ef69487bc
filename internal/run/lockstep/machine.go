//go:build linux && amd64

package lockstep

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"hash/fnv"
	"io"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// Never is a time that does not come.
const Never = time.Duration(math.MaxInt64)

const (
	// callCost is the virtual time of one trapped call. It lets a loop end that only asks whether its time has come.
	callCost = time.Microsecond
	// A turn has a power of two of trapped calls, which the seed chooses among so many.
	turnLengths = 8
	// A thread pauses after busyCalls calls without a wait, each time for twice as long, up to busyPauseMax. Without a pause,
	// a thread that polls without waiting would keep virtual time almost still.
	busyCalls    = 200
	busyPauseMax = 10 * time.Millisecond
	// turnsBetweenPolls is how many turns busy threads get before the machine looks for other threads that can continue.
	turnsBetweenPolls = 20

	spinLimitDefault = 5 * time.Second
)

// Config is what decides a run, besides its programs.
type Config struct {
	Seed uint64
	// Epoch is the guests' time of day at the start.
	Epoch time.Time
	// SpinLimit is the processor time for which a thread may compute without a system call. The default is 5 s.
	SpinLimit time.Duration
	// Trace receives a line for each trapped call, so that cmp finds where two runs part. It may be nil.
	Trace io.Writer
}

// World is whatever else happens in the machine's virtual time, such as a simulated cluster.
type World interface {
	// Next returns the time of the world's next event, or Never.
	Next() time.Duration
	// RunUntil runs all events up to a time. They may start and kill guests, and use their connections.
	RunUntil(time.Duration)
}

// Machine runs guests in virtual time. Only the goroutine that Run has given it to may use it, and its guests and connections.
type Machine struct {
	config  Config
	now     time.Duration
	random  *rand.Rand
	digest  hash.Hash64
	err     error // the first failure, which ends the run
	stops   int64
	began   time.Time // on the real clock; files that are newer have virtual times
	watcher *watchdog

	guests  []*Guest
	threads map[int]*thread // by their ids outside the guests
	unborn  map[int]bool    // new threads whose first stop has come before their creator's
	// hasEnded has the processes that have left others behind in their guest. A socket on which such a process listened may live on.
	hasEnded map[int]bool
	ready    []*thread
	parked   []parking
	timers   []*timer
	conns    []*Conn
	rendez   *unixListener // to which the machine connects a guest's socket, to get its other end

	// hasNews is set if a parked thread, a connection or an output may have become ready since the last poll.
	hasNews  bool
	lastTurn time.Duration
	nextDue  time.Duration // the earliest deadline at the last poll
	watched  *watchlist
	buffer   []byte
	printed  []byte
}

// Run gives a function a new machine, and kills all guests when the function returns. The kernel also kills them if this process dies.
func Run(config Config, drive func(*Machine) error) error {
	done := make(chan error, 1)
	go func() {
		// Only the thread that has started a guest may trace it. The thread is never unlocked, so that its settings end with it.
		runtime.LockOSThread()
		err := errors.New("the machine's goroutine has ended early")
		defer func() { done <- err }()
		err = runOnThisThread(config, drive)
	}()
	return <-done
}

func runOnThisThread(config Config, drive func(*Machine) error) error {
	if config.SpinLimit == 0 {
		config.SpinLimit = spinLimitDefault
	}
	if err := prepareThread(); err != nil {
		return err
	}
	defer takeProcessor("windtunnel/processor")()
	watched, err := newWatchlist()
	if err != nil {
		return err
	}
	defer closeFile(watched.epoll)
	rendez, err := newRendezvous()
	if err != nil {
		return err
	}
	m := &Machine{
		config: config, random: rand.New(rand.NewPCG(config.Seed, 0)), digest: fnv.New64a(), began: time.Now(), rendez: rendez,
		threads: map[int]*thread{}, unborn: map[int]bool{}, watcher: startWatchdog(config.SpinLimit), buffer: make([]byte, 1<<16),
		printed: make([]byte, 1<<16), hasEnded: map[int]bool{}, watched: watched,
	}
	defer m.close()
	return drive(m)
}

// prepareThread switches off random addresses, a setting that guests inherit.
func prepareThread() error {
	const noRandomAddresses = 0x40000
	if _, _, errno := unix.RawSyscall(unix.SYS_PERSONALITY, noRandomAddresses, 0, 0); errno != 0 {
		return &Forbidden{What: "switch off random addresses", Err: errno}
	}
	return nil
}

func (m *Machine) close() {
	for _, g := range slices.Clone(m.guests) {
		g.Kill()
	}
	for _, c := range slices.Clone(m.conns) {
		c.drop()
	}
	m.rendez.close()
	m.watcher.stop()
}

// Now is the virtual time since the start.
func (m *Machine) Now() time.Duration { return m.now }

// Digest is a hash of every trapped call with its time and thread, and of all that the guests have printed and sent.
func (m *Machine) Digest() uint64 { return m.digest.Sum64() }

// Stops counts how often a thread has stopped for the machine, which is what a run's real time depends on.
func (m *Machine) Stops() int64 { return m.stops }

// RunUntil runs the guests and a world until a time, or until isDone returns true. The world and isDone may be nil.
// It returns a *Failure if a program does something that the machine cannot repeat. With the time Never, it also returns one if
// nothing can ever happen again.
func (m *Machine) RunUntil(until time.Duration, world World, isDone func() bool) error {
	for m.err == nil {
		next := until
		if world != nil {
			world.RunUntil(m.now)
		}
		m.pollIfDue()
		if isDone != nil && isDone() || m.now >= until {
			break
		}
		m.runTurns()
		if m.hasNews {
			continue
		}
		if until == Never && m.isForgotten() {
			return m.deadlock()
		}
		if world != nil {
			next = min(next, world.Next())
		}
		if next = min(next, m.nextDue); next == Never {
			return m.deadlock()
		}
		m.now = max(m.now, next)
	}
	return m.err
}

// Next is when Step has something to do. It serves a caller that drives the machine as one part of its own simulation.
func (m *Machine) Next() time.Duration {
	if m.hasNews {
		return m.now
	}
	return m.nextDue
}

// Step moves the time on to now, unless it is past that, and gives the ready threads some turns. It returns errors as RunUntil does.
func (m *Machine) Step(now time.Duration) error {
	m.now = max(m.now, now)
	m.pollIfDue()
	m.runTurns()
	return m.err
}

func (m *Machine) pollIfDue() {
	if m.hasNews || m.nextDue <= m.now {
		m.poll()
	}
}

func (m *Machine) runTurns() {
	for turns := 0; len(m.ready) > 0 && turns < turnsBetweenPolls && m.err == nil; turns++ {
		m.runOne()
	}
}

// isForgotten reports whether all threads have waited for long without a deadline. A world with heartbeats never runs out of events.
func (m *Machine) isForgotten() bool {
	const patience = 10 * time.Minute
	isPaused := func(g *Guest) bool { return g.isPaused }
	return m.nextDue == Never && m.now-m.lastTurn > patience && len(m.parked) > 0 && !slices.ContainsFunc(m.guests, isPaused)
}

// runOne gives a turn to one ready thread, which the seed chooses.
func (m *Machine) runOne() {
	m.hasNews, m.lastTurn = true, m.now
	i := m.random.IntN(len(m.ready))
	t := m.ready[i]
	m.ready = slices.Delete(m.ready, i, i+1)
	if t.guest.isPaused {
		t.guest.held = append(t.guest.held, t)
		return
	}
	if w := t.woken; w != nil {
		t.woken = nil
		if !m.await(t, w) { // another thread may have taken what woke this one
			return
		}
	}
	turn := 1 << m.random.IntN(turnLengths)
	for range turn {
		if !m.step(t) || m.err != nil {
			t.busyCalls, t.busyPause = 0, 0
			return
		}
	}
	if t.busyCalls += turn; t.busyCalls < busyCalls {
		m.yield(t)
		return
	}
	t.busyCalls, t.busyPause = 0, min(max(2*t.busyPause, busyCalls*callCost), busyPauseMax)
	m.park(t, &wait{deadline: m.now + t.busyPause, isBetweenCalls: true})
}

// yield lets the seed choose again which thread runs.
func (m *Machine) yield(t *thread) bool {
	m.ready = append(m.ready, t)
	return false
}

// record adds a trapped call to the digest and the trace.
func (m *Machine) record(t *thread, name string) {
	m.buffer = m.buffer[:0]
	for _, word := range [...]uint64{uint64(m.now), uint64(t.guest.number), uint64(t.id), t.regs.call()} {
		m.buffer = binary.LittleEndian.AppendUint64(m.buffer, word)
	}
	m.digest.Write(m.buffer)
	m.buffer = m.buffer[:cap(m.buffer)]
	if m.config.Trace != nil {
		// A trace that cannot be written does not change the run.
		_, _ = fmt.Fprintf(m.config.Trace, "%d %s %d %s %#x %#x %#x\n", m.now, t.guest.name, t.id, name, t.arg(0), t.arg(1), t.arg(2))
	}
}
