//go:build linux && amd64

package kafkanodes

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sys/unix"

	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/internal/kafka/frame"
	"github.com/windtunnel/windtunnel/internal/run/lockstep"
	"github.com/windtunnel/windtunnel/internal/run/simulated/relay"
)

// conn joins a socket of a JVM with a connection of the simulated network. It implements lockstep.Peer.
type conn struct {
	process   *jvm
	socket    *lockstep.Conn
	link      *relay.Link
	unsent    frame.Splitter
	isInbound bool
	isOpen    bool
	asked     []request // that have no response yet, on an inbound connection
}

// request is the header of a request, and its body if simrun reads that.
type request struct {
	wire.RequestHeader
	body []byte
}

// Dial implements lockstep.Network. The simulated network looks the name up again, so its faults of DNS apply.
func (p *jvm) Dial(socket *lockstep.Conn) lockstep.Peer {
	if socket.Remote == storeAddress {
		socket.Establish()
		return &storeConn{process: p, socket: socket}
	}
	c := &conn{process: p, socket: socket, link: &relay.Link{State: relay.Refused}}
	host := socket.Remote.Addr().String() // as a broker advertises it, unless it stands for a name
	if to := slices.IndexFunc(p.all, func(n *node) bool { return addressOf(n.id) == socket.Remote.Addr() }); to >= 0 {
		host = p.all[to].Name
	}
	if host == p.Name {
		socket.Refuse(unix.ECONNREFUSED)
		return c
	}
	c.link = p.relay.DialPort(host, int32(socket.Remote.Port()), c.changed)
	return c
}

// LookUp implements lockstep.Network. The JVM has all names in a file.
func (*jvm) LookUp(string) {}

func (p *jvm) accept(l *relay.Link) {
	c := &conn{process: p, link: l, isInbound: true, isOpen: true}
	var err error
	if c.socket, err = p.guest.Connect(netip.AddrPortFrom(addressOf(p.id), portOf(p.Host)), p.caller, c); err != nil {
		p.relay.Close(l)
		return
	}
	l.OnChange(c.changed)
}

// changed gives the JVM what the network has done.
func (c *conn) changed() {
	if !c.isOpen && c.link.State == relay.Open {
		c.isOpen = true
		c.socket.Establish()
	}
	frames := c.link.Frames
	c.link.Frames = nil
	for _, f := range frames {
		if c.isInbound {
			c.noteRequest(f[frame.PrefixBytes:])
		}
		c.socket.Deliver(f)
	}
	switch {
	case !c.link.Ended():
	case c.isOpen:
		c.socket.End()
	default:
		c.socket.Refuse(unix.ECONNREFUSED)
	}
}

// Deliver implements lockstep.Peer.
func (c *conn) Deliver(data []byte) {
	if c.link.Ended() {
		c.socket.Reset()
		return
	}
	c.unsent.Add(data)
	for f := c.unsent.Frame(); f != nil; f = c.unsent.Frame() {
		if c.isInbound {
			c.responds(f[frame.PrefixBytes:])
		} else if key := kmsg.Key(frame.Key(f)); c.process.active == c.process && (key == kmsg.Vote || key == kmsg.EndQuorumEpoch) {
			c.process.active = nil
		}
		c.process.relay.Write(c.link, f)
	}
}

func (c *conn) noteRequest(data []byte) {
	var r request
	body, err := r.ParseUnnamed(data)
	if err != nil { // Kafka closes the connection
		return
	}
	if kmsg.Key(r.Key) == kmsg.ListOffsets {
		r.body = body
	}
	c.asked = append(c.asked, r)
}

// responds looks at a response before any other host can.
func (c *conn) responds(response []byte) {
	p := c.process
	correlation, _ := wire.ResponseCorrelationID(response)                                         // Kafka writes whole responses
	i := slices.IndexFunc(c.asked, func(r request) bool { return r.CorrelationID == correlation }) // acks=0 gets no response
	if i < 0 {
		return
	}
	r := c.asked[i]
	c.asked = c.asked[i+1:]
	p.noteElections()
	decode := func(into kmsg.Response) {
		_, body, err := wire.ParseResponseHeader(response, r.Key, r.Version)
		into.SetVersion(r.Version)
		p.fail(cmp.Or(err, into.ReadFrom(body)))
	}
	switch kmsg.Key(r.Key) {
	case kmsg.Fetch:
		var fetched kmsg.FetchResponse
		decode(&fetched)
		p.noteFetched(&fetched)
	case kmsg.ListOffsets:
		var listed kmsg.ListOffsetsResponse
		wanted := kmsg.ListOffsetsRequest{Version: r.Version}
		decode(&listed)
		p.fail(wanted.ReadFrom(r.body))
		p.noteListed(&wanted, &listed)
	}
}

func (*conn) IsFull() bool { return false }
func (c *conn) End()       { c.Reset() }

func (c *conn) Reset() {
	if !c.link.Ended() {
		c.process.relay.Close(c.link)
	}
}
