package live

import (
	"bytes"
	"encoding/binary"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
)

// relay is the simulated machine that holds connections for code outside the simulation. The cluster's lock guards it.
type relay struct {
	world   *sim.World
	host    netsim.HostID
	pending edge.Effects // for its next step
	dials   edge.DialID
	dialing map[edge.DialID]*link
	open    map[edge.ConnID]*link
}

func newRelay(host netsim.HostID) *relay {
	return &relay{host: host, dialing: map[edge.DialID]*link{}, open: map[edge.ConnID]*link{}}
}

type linkState uint8

const (
	linkDialing linkState = iota
	linkOpen
	linkRefused // it was never open
	linkClosed
)

// link is one simulated connection to a broker.
type link struct {
	id        edge.ConnID
	state     linkState
	full      bool     // the socket has not yet taken the last request
	responses [][]byte // with their length prefixes; the owner removes them
	changed   func()   // called after each change of the above
}

func (l *link) ended() bool { return l.state >= linkRefused }

const prefixBytes = 4

func (r *relay) dial(broker string, changed func()) *link {
	r.dials++
	l := &link{changed: changed}
	r.dialing[r.dials] = l
	r.pending.Dials = append(r.pending.Dials, edge.Dial{ID: r.dials, Host: broker, Port: simcluster.ExternalPort})
	r.world.Wake(r.host)
	return l
}

// send sends a copy of a request, which has its length prefix, on an open link.
func (r *relay) send(l *link, frame []byte) {
	l.full = true
	r.pending.Sends = append(r.pending.Sends, edge.Send{Conn: l.id, Head: bytes.Clone(frame), Notify: true})
	r.world.Wake(r.host)
}

// close closes a link in any state. What was sent is still delivered.
func (r *relay) close(l *link) {
	if l.state == linkOpen {
		delete(r.open, l.id)
		r.pending.Close = append(r.pending.Close, l.id)
		r.world.Wake(r.host)
	}
	l.state = linkClosed
	l.changed()
}

// Step implements edge.Machine.
func (r *relay) Step(ev *edge.Event, out *edge.Effects) {
	out.Sends, out.Dials = append(out.Sends, r.pending.Sends...), append(out.Dials, r.pending.Dials...)
	out.Close = append(out.Close, r.pending.Close...)
	r.pending.Reset()
	if ev.Frame != nil {
		defer ev.Frame.Release()
	}
	if ev.Kind == edge.EventConnOpened || ev.Kind == edge.EventConnFailed {
		r.dialEnded(ev, out)
		return
	}
	l := r.open[ev.Conn]
	if l == nil {
		return
	}
	switch ev.Kind {
	case edge.EventFrame:
		frame := binary.BigEndian.AppendUint32(make([]byte, 0, prefixBytes+ev.Frame.Len()), uint32(ev.Frame.Len()))
		l.responses = append(l.responses, append(frame, ev.Frame.Bytes()...))
	case edge.EventWritten:
		l.full = false
	case edge.EventConnClosed:
		delete(r.open, l.id)
		l.state = linkClosed
	}
	l.changed()
}

func (r *relay) dialEnded(ev *edge.Event, out *edge.Effects) {
	l := r.dialing[ev.Dial]
	delete(r.dialing, ev.Dial)
	switch {
	case ev.Kind == edge.EventConnFailed:
		l.state = linkRefused
	case l.state == linkClosed: // its owner has given up meanwhile
		out.Close = append(out.Close, ev.Conn)
	default:
		l.id, l.state, r.open[ev.Conn] = ev.Conn, linkOpen, l
	}
	l.changed()
}
