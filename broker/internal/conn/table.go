package conn

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/table"
)

const (
	// maxInFlightPerConnection bounds the requests of one connection that are
	// being handled. Further frames wait in order.
	maxInFlightPerConnection = 64
	// maxWaitingPerConnection bounds the frames that wait behind those. A client
	// that sends more without reading is disconnected.
	maxWaitingPerConnection = 1024
	// maxBytesPerConnection bounds the bytes of the requests that are being
	// handled, beyond the first of them, and of those that wait. No client has so
	// much in flight; one that does wants our memory.
	maxBytesPerConnection = 64 << 20
)

// Table holds the connections of a node and their requests in flight.
type Table struct {
	conns    table.Table[edge.ConnID, connection]
	last     *connection // looked up last; nil after any loss
	slots    []*pending  // of the requests in flight, by the low bits of their ids; nil is free
	vacant   []uint32
	inFlight int
	free     []*pending
	nextID   RequestID
	ready    []*pending // admitted requests
	taken    int        // so many of them, the first, the node has taken
	admitted [kmsg.MaxKey + 1]uint64
	silenced [kmsg.MaxKey + 1]uint64 // milliseconds
	debts    Debts                   // nil: nobody has any

	throttled map[edge.ConnID]*connection // those that are silent for a time

	frameBytesMax int64 // of one request
	serialProduce bool
}

type connection struct {
	id            edge.ConnID
	listener      edge.Listener
	peer          string
	session       *security.Session
	header        wire.RequestHeader // of the last request: keeps the client id's memory
	order         []*pending         // in flight, in the order of arrival
	held          int64              // bytes of the frames of order that are not answered
	waiting       []arrived
	queued        int64 // bytes of waiting
	closed        bool  // from this side: nothing more of it begins
	gone          bool  // closed by the peer: its pending requests still execute; the responses are dropped
	wasReset      bool  // see loseResponse
	muted         bool
	tokens        bool // frames have no headers
	nodes         bool // only other nodes send requests, which do not depend on one another
	serialProduce bool // Produce waits for the response before it, like other requests
	// throttled is until when nothing of it begins, because its client is above a quota; 0: not.
	throttled clock.Instant
}

// arrived is a frame with what an inspector has found out about it.
type arrived struct {
	*edge.Buffer
	verdict edge.Verdict
}

// full tells whether the next request has to wait.
func (cn *connection) full(next *edge.Buffer) bool {
	return cn.throttled != 0 || len(cn.order) >= maxInFlightPerConnection || cn.held > 0 && cn.held+int64(next.Len()) > maxBytesPerConnection ||
		len(cn.order) > 0 && !cn.nodes && !cn.pipelines(next)
}

// pipelines tells whether the next request and those in flight are all Produce. Kafka
// begins a request when the one before has been answered (it mutes the channel), so
// that an OffsetFetch sees the OffsetCommit before it. So do we, but for a pipelining
// producer, who would be slowed to one request a round of replication: its batches
// are appended in order, and nothing that it is told depends on when the next began. The same is
// true of what the leaders of partitions write for many share groups. See SerializeProduce.
func (cn *connection) pipelines(next *edge.Buffer) bool {
	frame, key := next.Bytes(), cn.order[0].Key
	return (key == wire.KeyProduce && !cn.serialProduce || key == int16(kmsg.WriteShareGroupState)) && len(frame) >= 2 && int16(binary.BigEndian.Uint16(frame)) == key
}

// pending is a request in flight together with its answer, once there is one.
type pending struct {
	Request
	conn     *connection
	answered bool
	detached bool
	silent   bool // gets no response
	send     edge.Send
}

// NewTable returns a table without connections. frameBytesMax is socket.request.max.bytes: a larger request closes its
// connection.
func NewTable(frameBytesMax int64) *Table {
	return &Table{frameBytesMax: frameBytesMax}
}

// SerializeProduce selects Apache Kafka's rule for connections that open from now on: a Produce
// begins only when the request before it has its response. With acks=all a connection then
// carries one request for each round of replication.
func (t *Table) SerializeProduce() { t.serialProduce = true }

// Opened registers an inbound connection. nodes says that it is one of the controllers'
// listener: a node's heartbeat does not wait for what it has forwarded.
func (t *Table) Opened(ev *edge.Event, nodes bool) {
	who := security.Anonymous
	if ev.Principal != "" {
		who = security.User(ev.Principal)
	}
	t.conns.Put(ev.Conn, &connection{id: ev.Conn, listener: ev.Listener, peer: ev.Peer,
		session: security.NewSession(who, ev.Peer), nodes: nodes, serialProduce: t.serialProduce})
}

// Has tells whether the connection is one of the table's, not an outbound one.
func (t *Table) Has(id edge.ConnID) bool { return t.connection(id) != nil }

func (t *Table) connection(id edge.ConnID) *connection {
	if cn := t.last; cn != nil && cn.id == id {
		return cn
	}
	cn := t.conns.Get(id)
	if cn != nil {
		t.last = cn
	}
	return cn
}

// Alone returns the connection of a request that has no other request in flight or waiting, and 0 otherwise.
func (t *Table) Alone(id RequestID) edge.ConnID {
	p := t.find(id)
	if p == nil {
		return 0
	}
	if cn := p.conn; len(cn.order) == 1 && len(cn.waiting) == 0 && !cn.closed && !cn.gone && cn.throttled == 0 {
		return cn.id
	}
	return 0
}

// Len returns the number of open connections.
func (t *Table) Len() int { return t.conns.Len() }

// Admitted returns how many requests of an API key have been begun.
func (t *Table) Admitted(key int16) uint64 { return t.admitted[key] }

// InFlight returns the number of requests that have not been answered.
func (t *Table) InFlight() int { return t.inFlight }

// Closed forgets a connection that its peer has closed. What it had sent is still
// carried out, in order, as by Kafka (a producer with acks=0 sends and goes); the
// answers go nowhere, and loseResponse may end the rest. What it returns, if anything, is the request that all others wait
// for.
func (t *Table) Closed(c *step.Context, id edge.ConnID) *Request {
	cn := t.conns.Get(id)
	if cn == nil {
		return nil
	}
	t.conns.Remove(id)
	t.last = nil
	cn.gone = true
	for len(cn.order) > 0 && cn.order[0].detached {
		t.NoResponse(c, cn.order[0].ID)
	}
	if len(cn.order) == 0 {
		return nil
	}
	return &cn.order[0].Request
}

// forget gives up a connection with all that waits.
func (t *Table) forget(c *step.Context, cn *connection) {
	t.conns.Remove(cn.id)
	t.last = nil
	cn.closed = true
	t.unthrottle(c, cn)
	cn.dropWaiting(c)
	for _, p := range cn.order {
		if p.answered {
			releaseBody(&p.send)
			t.recycle(p)
		}
	}
	cn.order = nil
}

// Frame takes a frame that has arrived. A frame that holds no request closes
// the connection. What Frame admits is handed out by Next.
func (t *Table) Frame(c *step.Context, id edge.ConnID, frame *edge.Buffer) {
	cn := t.connection(id)
	if cn == nil {
		dropFrame(c, id, frame)
		return
	}
	if n := int64(len(frame.Bytes())); n > t.frameBytesMax {
		c.Logf(edge.Warn, "closing connection of %s: a request of %d bytes, at most %d", cn.peer, n, t.frameBytesMax)
		t.drop(c, cn)
		dropFrame(c, id, frame)
		return
	}
	if cn.muted {
		dropFrame(c, id, frame)
		return
	}
	if len(cn.waiting) > 0 || cn.full(frame) {
		if len(cn.waiting) >= maxWaitingPerConnection || len(cn.waiting) > 0 && cn.queued+int64(frame.Len()) > maxBytesPerConnection {
			c.Logf(edge.Warn, "closing connection of %s: more than %d requests or %d bytes waiting", cn.peer,
				maxWaitingPerConnection, maxBytesPerConnection)
			t.drop(c, cn)
			dropFrame(c, id, frame)
			return
		}
		cn.waiting = append(cn.waiting, arrived{frame, c.Verdict})
		cn.queued += int64(frame.Len())
		return
	}
	t.admit(c, cn, arrived{frame, c.Verdict})
}

// dropFrame gives up the frame of a request that is answered, or never will be.
func dropFrame(c *step.Context, id edge.ConnID, frame *edge.Buffer) {
	c.Out.Settle(id, frame)
	frame.Release()
}

func (cn *connection) dropWaiting(c *step.Context) {
	for _, frame := range cn.waiting {
		dropFrame(c, cn.id, frame.Buffer)
	}
	cn.waiting = nil
}

// HasNext tells whether Next has a request.
func (t *Table) HasNext() bool { return len(t.ready) > 0 }

// Next hands out the requests that have been admitted, in order. The request
// stays valid until it is answered.
func (t *Table) Next() (*Request, bool) {
	if t.taken == len(t.ready) {
		t.ready, t.taken = t.ready[:0], 0
		return nil, false
	}
	p := t.ready[t.taken]
	t.taken++
	return &p.Request, true
}

// Get returns a request in flight, or nil.
func (t *Table) Get(id RequestID) *Request {
	if p := t.find(id); p != nil {
		return &p.Request
	}
	return nil
}

// slotBits is how many bits of a RequestID say where the request is. The others
// count, so that no id comes twice.
const slotBits = 24

func (t *Table) find(id RequestID) *pending {
	if i := int(id & (1<<slotBits - 1)); i < len(t.slots) {
		if p := t.slots[i]; p != nil && p.ID == id {
			return p
		}
	}
	return nil
}

// enter gives a request its id.
func (t *Table) enter(p *pending) {
	var slot uint32
	if n := len(t.vacant); n > 0 {
		slot = t.vacant[n-1]
		t.vacant = t.vacant[:n-1]
	} else {
		slot = uint32(len(t.slots))
		if slot >= 1<<slotBits {
			panic(fmt.Sprintf("conn: %d requests in flight", slot))
		}
		t.slots = append(t.slots, nil)
	}
	t.nextID++
	p.ID = t.nextID<<slotBits | RequestID(slot)
	t.slots[slot] = p
	t.inFlight++
}

func (t *Table) leave(id RequestID) {
	slot := uint32(id & (1<<slotBits - 1))
	t.slots[slot] = nil
	t.vacant = append(t.vacant, slot)
	t.inFlight--
}

func (t *Table) admit(c *step.Context, cn *connection, frame arrived) {
	p := t.alloc()
	body, err := cn.parse(frame.Bytes())
	if err != nil {
		c.Logf(edge.Warn, "closing connection of %s: %v", cn.peer, err)
		t.free = append(t.free, p)
		dropFrame(c, cn.id, frame.Buffer)
		t.drop(c, cn)
		return
	}
	h := &cn.header
	p.Key, p.Version, p.CorrelationID, p.ClientID, p.Body = h.Key, h.Version, h.CorrelationID, h.ClientID, body
	if h.Key >= 0 && h.Key <= kmsg.MaxKey {
		t.admitted[h.Key]++
	}
	t.enter(p)
	p.Conn, p.Listener, p.Peer, p.Session, p.Token = cn.id, cn.listener, cn.peer, cn.session, cn.tokens
	p.Frame, p.Verdict, p.conn, p.Gone = frame.Buffer, frame.verdict, cn, cn.gone
	cn.order = append(cn.order, p)
	cn.held += int64(frame.Len())
	t.ready = append(t.ready, p)
}

// parse splits a frame into the header and what follows it.
func (cn *connection) parse(frame []byte) (body []byte, err error) {
	if cn.tokens {
		cn.header.Key, cn.header.Version, cn.header.CorrelationID = int16(kmsg.SASLAuthenticate), 0, 0
		return frame, nil
	}
	return cn.header.Parse(frame)
}

// Mute takes nothing more from a connection that is about to be closed.
func (t *Table) Mute(c *step.Context, id edge.ConnID) {
	cn := t.connection(id)
	if cn == nil {
		return
	}
	cn.muted = true
	cn.dropWaiting(c)
}

// Tokens says whether frames are tokens of SASL without headers from now on.
func (t *Table) Tokens(id edge.ConnID, on bool) {
	if cn := t.connection(id); cn != nil {
		cn.tokens = on
	}
}

// Session returns the session of a connection, or nil.
func (t *Table) Session(id edge.ConnID) *security.Session {
	if cn := t.connection(id); cn != nil {
		return cn.session
	}
	return nil
}

// Client returns who has sent the last request of a connection: the name of the principal, and the
// client id. Both are empty if it is closed.
func (t *Table) Client(id edge.ConnID) (user, clientID string) {
	if cn := t.connection(id); cn != nil {
		return cn.session.Principal.Name, cn.header.ClientID
	}
	return "", ""
}

// Close closes a connection once what has been answered is sent.
func (t *Table) Close(c *step.Context, id edge.ConnID) {
	if cn := t.connection(id); cn != nil {
		t.drop(c, cn)
	}
}

// DropAll closes every connection, in the order of their ids: a node that stops.
func (t *Table) DropAll(c *step.Context) {
	ids := make([]edge.ConnID, 0, t.conns.Len())
	for id := range t.conns.All {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	for _, id := range ids {
		t.drop(c, t.conns.Get(id))
	}
}

func (t *Table) drop(c *step.Context, cn *connection) {
	if !cn.gone {
		c.Out.Close = append(c.Out.Close, cn.id)
	}
	t.forget(c, cn)
}

func (t *Table) alloc() *pending {
	if n := len(t.free); n > 0 {
		p := t.free[n-1]
		t.free = t.free[:n-1]
		return p
	}
	return new(pending)
}

// recycle takes back a request whose answer has been handed over or given up.
func (t *Table) recycle(p *pending) {
	*p = pending{}
	t.free = append(t.free, p)
}
