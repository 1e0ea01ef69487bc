package proxy

import (
	"net"
	"time"

	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// Route says which party connects to which node, and where that node listens.
type Route struct{ Caller, Node, Backend string }

// Requests is the direction from the caller to the node.
func (r Route) Requests() Direction { return Direction{r.Caller, r.Node} }

// Responses is the direction from the node to the caller.
func (r Route) Responses() Direction { return Direction{r.Node, r.Caller} }

// Link is one proxied connection. Its owner moves the bytes, and the link says when the faults let them pass.
type Link struct {
	Route
	Client, Back net.Conn

	network *Network
	onReset func() // may be nil
	deaf    bool   // nothing passes any more, in either direction

	// connecting is set for a link that was opened into a cut, until the node's first response has passed.
	connecting           bool
	callerGone, nodeGone bool // that end has lost power
	// unackedSince has, for a direction whose way back is cut, when its first bytes since the cut were sent.
	unackedSince map[Direction]time.Time
}

// Connect connects a client to its node, or resets it and returns nil. open is called once the node has accepted, and
// returns what is to be called before a fault resets the link. Either may be nil.
func (n *Network) Connect(client net.Conn, route Route, open func() (onReset func())) *Link {
	if !n.lookUp(route.Caller) || !n.awaitPower(route) {
		Reset(client)
		return nil
	}
	back, err := net.DialTimeout("tcp", route.Backend, DialTimeout)
	if err != nil {
		n.NodeExited(route.Node)
		n.awaitPower(route) // it may just have been lost
		Reset(client)       // too late to refuse this one
		return nil
	}
	k := &Link{Route: route, Client: client, Back: back, network: n, unackedSince: map[Direction]time.Time{}}
	if open != nil {
		k.onReset = open()
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.links[k] = true
	k.connecting = k.drops(k.Requests()) || k.drops(k.Responses())
	k.notePower()
	return k
}

// AwaitRequest waits until requests with an API key are not held. It returns false once the network is closed.
func (k *Link) AwaitRequest(key int16) bool {
	n := k.network
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, h := range []heldRequest{{k.Requests(), AnyAPI}, {k.Requests(), key}} {
		for closed := n.holds.stops(h); closed && n.life.Err() == nil; closed = n.holds.closed[h] > 0 {
			n.changed.Wait()
		}
	}
	return n.life.Err() == nil
}

// Await waits until bytes that are sent now get through a direction. It returns false if they never do: the network is
// closed, the sender has lost power, or the receiver has, and has reset the link after its return.
func (k *Link) Await(d Direction) bool {
	n, sent := k.network, time.Now()
	n.mu.Lock()
	defer n.mu.Unlock()
	n.cuts.stops(d) // counts what a cut has met
	if k.lacksAcknowledgements(d) {
		sent = k.unackedSince[d]
	}
	for (k.drops(d) || k.lacksAcknowledgements(d)) && !k.isGone(d.From) && n.life.Err() == nil {
		// A connection that was opened into the cut stands for a series of attempts to connect,
		// each with a short back-off of its own, and so goes on at the heal.
		if k.connecting {
			n.changed.Wait()
			continue
		}
		n.mu.Unlock()
		wait.Sleep(n.life, untilRetransmission(time.Since(sent)))
		n.mu.Lock()
	}
	k.connecting = k.connecting && d == k.Requests()
	if k.isGone(d.To) && !k.isGone(d.From) {
		k.Reset()
	}
	return !k.callerGone && !k.nodeGone && n.life.Err() == nil
}

// drops reports whether packets vanish in a direction now. The caller holds the network's lock.
func (k *Link) drops(d Direction) bool {
	return k.deaf || k.network.cuts.closed[d] > 0 || k.isGone(d.To) && k.network.off[d.To] > 0
}

// lacksAcknowledgements reports whether TCP sends no new bytes in a direction, because a cut of the way back has made it time out.
// The caller holds the network's lock.
func (k *Link) lacksAcknowledgements(d Direction) bool {
	if k.network.cuts.closed[Direction{d.To, d.From}] == 0 {
		delete(k.unackedSince, d)
		return false
	}
	if k.unackedSince[d].IsZero() {
		k.unackedSince[d] = time.Now()
	}
	return k.connecting || time.Since(k.unackedSince[d]) > retransmission
}

// retransmissionMax is Linux's TCP_RTO_MAX.
const retransmissionMax = 120 * time.Second

// untilRetransmission is how long TCP waits before it next resends a segment that has been
// lost for a time: its time-out doubles with every attempt.
func untilRetransmission(lost time.Duration) time.Duration {
	next := retransmission
	for backoff := retransmission; next < lost; next += backoff {
		backoff = min(2*backoff, retransmissionMax)
	}
	return next - lost
}

// Reset aborts both halves of the connection.
func (k *Link) Reset() {
	if k.onReset != nil {
		k.onReset()
	}
	Reset(k.Client)
	Reset(k.Back)
}

// Close releases a link on which nothing is written any more.
func (k *Link) Close() {
	k.network.mu.Lock()
	delete(k.network.links, k)
	k.network.mu.Unlock()
	_ = k.Back.Close()   // it is being thrown away
	_ = k.Client.Close() // likewise
}

// Reset ends a connection as one whose peer is gone: a clean end would be a broker that does not want to talk.
func Reset(c net.Conn) {
	if tcp, ok := c.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0) // it is being thrown away
	}
	_ = c.Close()
}
