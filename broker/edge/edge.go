// Package edge is the border between the core and the world: events come in,
// effects go out, and nothing else passes. The broker's core, and the simulated
// clients, are machines with one method, Step(*Event, *Effects).
//
// The package holds data only. It performs no I/O and knows no Kafka.
package edge

import (
	"time"

	"github.com/windtunnel/windtunnel/clock"
)

// Machine is anything that a host drives: a broker node, a controller node, a
// simulated client. Step consumes one event and appends what it wants done to
// the effects. It never blocks and never keeps a pointer to either argument.
type Machine interface {
	Step(*Event, *Effects)
}

// ConnID names one connection at one endpoint. The host hands it out, never
// twice within one boot of a machine; zero is no connection.
type ConnID uint64

// DialID names an attempt to connect. The machine chooses it, never twice
// within one boot.
type DialID uint64

// FileID names an open file or a directory of a machine's disk. The machine
// chooses it with OpOpen, never twice within one boot: every segment that is
// rolled or compacted takes a new one, in time more than 32 bits hold.
type FileID uint64

// QueueID names a sequence of disk operations. Operations of one queue are
// performed, and their results delivered, in the order in which they were
// submitted; different queues may overtake each other. After a failed
// operation the later ones of its queue are still performed.
type QueueID uint32

// EventKind says which fields of an Event are set.
type EventKind uint8

// The kinds of event.
const (
	EventNone       EventKind = iota
	EventBoot                 // first event of a boot: nothing but the disk has survived
	EventWake                 // the instant asked for by Effects.Wake has come
	EventConnOpened           // inbound: Dial is 0 and Listener is set; outbound: Dial names the attempt
	EventConnFailed           // the attempt Dial failed: refused, unreachable or timed out
	EventConnClosed           // the peer closed, or the connection was reset
	EventFrame                // one whole length-prefixed frame, without the prefix, in Frame
	EventDisk                 // a disk operation has ended: Disk
	EventShutdown             // operator asks for a controlled shutdown (SIGTERM)
	EventWritten              // the socket of Conn has taken all that was sent on it; see Send.Notify
	EventStore                // an operation on the object store has ended: Store
)

// Event is what the world tells a machine. It is valid during Step only,
// except Frame, which may be kept by retaining it.
type Event struct {
	Kind     EventKind
	Now      clock.Instant // monotonic; never earlier than at the previous Step
	Wall     clock.Wall    // the node's own, possibly wrong, wall clock
	Conn     ConnID
	Dial     DialID
	Listener Listener
	Peer     string // EventConnOpened inbound: the peer's host, without port
	// Principal is set of an inbound EventConnOpened whose peer has shown a
	// certificate that the listener trusts: the subject's name, mapped by
	// ssl.principal.mapping.rules. Empty is a peer that has shown none.
	Principal string
	Frame     *Buffer // EventFrame: owned by the machine from now on (see Buffer)
	// Inbound is set of an EventFrame whose connection the peer has opened. Verdict
	// is what the machine's inspector has found in the frame; see Inspected.
	Inbound bool
	// Login is set of an EventConnFailed whose login has failed. Only the simulator sets it.
	Login   LoginFailure
	Verdict Verdict
	// Spent is how long the machine has worked on its last event, if it has asked for it.
	Spent time.Duration
	Disk  DiskResult
	Store *StoreResult
}

// LoginFailure is why a login has failed; 0 if it has not.
type LoginFailure uint8

// The reasons for a failed login.
const (
	CertificateRejected LoginFailure = iota + 1
	CredentialsRejected
)

// Listener is the number of one of a node's listeners, in the order of its
// configuration.
type Listener uint8

// The listeners of a node that has no more than it must.
const (
	ListenerClient     Listener = iota // clients and other brokers
	ListenerController                 // controllers and brokers, for the metadata quorum
)

// Effects is what a machine asks of the world during one Step. The host
// performs them in the order of the fields, each list in its order, and calls
// Reset. Slices keep their capacity.
type Effects struct {
	Disk  []DiskOp
	Sends []Send
	Dials []Dial
	// Settled are frames of connections which the peer has opened that the machine
	// keeps no longer: their requests have been answered, or dropped. Each such
	// frame is settled once, in any order.
	Settled []Settled
	// Trusted are connections which the peer has opened and has proved who it is, if it
	// has to. Before that nobody should work for what comes by them but the machine.
	Trusted []ConnID
	// Silenced are connections of which nothing need be read for a time, or again: their
	// clients are above a quota, and what they send would wait here for nothing. What comes all
	// the same the machine keeps.
	Silenced []Silenced
	// Brief, if not nil, is what the machine's inspectors are told with every frame from
	// now on. It never changes.
	Brief any
	Close []ConnID // closed after the sends of this step have been handed over
	// Timed has the next event say how long the machine has worked on this one.
	Timed bool
	// Wake is when the machine wants its next EventWake; clock.Never if only
	// other events can move it. Each Step replaces the previous wish.
	Wake clock.Instant
	// Halt, when not empty, ends the process after the effects above: the
	// reason is logged. Kafka halts a broker whose only log directory fails.
	Halt string
	// HaltErr may be the error whose text is Halt, for a host that tells reasons apart.
	HaltErr error
	// Stopped says that a controlled shutdown is complete.
	Stopped bool
	Logs    []LogLine
	// Work is for a host that simulates processor time.
	Work Work
	// Store is performed with Disk. Only a broker with tiered storage has any.
	Store []StoreOp
	// Buffers may be set by the host, for machines that build large frames: they then share one pool. Reset keeps it.
	Buffers *Pool

	heads  [][]byte
	bodies [][]Slice
	pieces [][]int32
}

// headsMax bounds the heads that are kept for reuse, and the bodies;
// headBytesMax and bodySlicesMax each of them.
const (
	headsMax      = 256
	headBytesMax  = 64 << 10
	bodySlicesMax = 4 << 10
)

// Head returns an empty slice to encode a Send's Head into.
func (e *Effects) Head() []byte {
	if n := len(e.heads); n > 0 {
		h := e.heads[n-1]
		e.heads = e.heads[:n-1]
		return h[:0]
	}
	return make([]byte, 0, 256)
}

// GiveBack takes a Head that the host has copied or written, for reuse.
func (e *Effects) GiveBack(head []byte) {
	if len(e.heads) < headsMax && cap(head) <= headBytesMax {
		e.heads = append(e.heads, head)
	}
}

// Body returns empty slices to put a Send's Body and Pieces into.
func (e *Effects) Body() ([]Slice, []int32) {
	n := len(e.bodies)
	if n == 0 {
		return make([]Slice, 0, 8), make([]int32, 0, 8)
	}
	body, pieces := e.bodies[n-1], e.pieces[n-1]
	e.bodies, e.pieces = e.bodies[:n-1], e.pieces[:n-1]
	return body[:0], pieces[:0]
}

// GiveBackSend takes the memory of a Send that the host has copied or written,
// for reuse. Its buffers have been released.
func (e *Effects) GiveBackSend(s *Send) {
	e.GiveBack(s.Head)
	if cap(s.Body) > 0 && cap(s.Pieces) > 0 && cap(s.Body) <= bodySlicesMax && len(e.bodies) < headsMax {
		clear(s.Body)
		e.bodies = append(e.bodies, s.Body[:0])
		e.pieces = append(e.pieces, s.Pieces[:0])
	}
	s.Head, s.Body, s.Pieces = nil, nil, nil
}

// Reset empties the effects and keeps the memory. Most steps have one operation or
// one frame, if any; to clear a list as a whole would cost more.
func (e *Effects) Reset() {
	for i := range e.Disk {
		op := &e.Disk[i]
		*op = DiskOp{}
	}
	for i := range e.Sends {
		s := &e.Sends[i]
		*s = Send{}
	}
	if e.Store != nil {
		e.Store = nil
	}
	e.Disk = e.Disk[:0]
	e.Sends = e.Sends[:0]
	e.Dials = e.Dials[:0]
	e.Settled = e.Settled[:0]
	e.Trusted = e.Trusted[:0]
	e.Silenced = e.Silenced[:0]
	e.Close = e.Close[:0]
	e.Logs = e.Logs[:0]
	e.Work = Work{}
	e.Wake, e.Stopped, e.Timed = clock.Never, false, false
	e.Halt, e.HaltErr, e.Brief = "", nil, nil
}

// Settle notes that a frame is kept no longer.
func (e *Effects) Settle(id ConnID, frame *Buffer) {
	e.Settled = append(e.Settled, Settled{Conn: id, Bytes: frame.Len()})
}

// Settled is a frame that a machine keeps no longer.
type Settled struct {
	Conn  ConnID
	Bytes int // of the frame
}

// Silenced says that a connection is silent from now on, or no longer.
type Silenced struct {
	Conn ConnID
	On   bool
}

// Send hands one frame to a connection. Head holds the length prefix, the
// header and all that was encoded; Body, when not empty, follows it on the wire
// without being copied (a writev): the batches of a fetch response. The total
// length in the prefix covers both.
//
// Head belongs to the host from now on, which may give it back to the effects.
// Each Body buffer has been retained for
// the host, which releases it once written.
type Send struct {
	Conn ConnID
	Head []byte
	Body []Slice
	// Pieces says where Body goes: Pieces[i] is the position in Head before
	// which Body[i] is inserted. Positions do not decrease.
	Pieces []int32
	// Notify requests one EventWritten, as soon as the socket has taken this frame and all
	// others sent on the connection. A client that waits for it feels a full socket. None comes
	// if the connection closes first. Only simulated clients use it.
	Notify bool
}

// Slice is a part of an immutable buffer.
type Slice struct {
	Buffer   *Buffer
	From, To int32
}

// Bytes returns the part. It must not be changed.
func (s Slice) Bytes() []byte { return s.Buffer.Bytes()[s.From:s.To] }

// Len returns the part's length in bytes.
func (s Slice) Len() int { return int(s.To - s.From) }

// Dial asks for a connection to a host by name and port, as listed in the
// cluster metadata or in the configuration.
type Dial struct {
	ID   DialID
	Host string
	Port int32
	// Listener is the machine's own number of the peer's listener: the connection
	// is secured as that one demands, with the key that this node has for it.
	Listener Listener
}

// Severity ranks a log line.
type Severity uint8

// The severities, as in Kafka's log4j files.
const (
	Debug Severity = iota
	Info
	Warn
	Error
)

// LogLine is one line of the node's own log, already formatted.
type LogLine struct {
	Severity Severity
	Text     string
}
