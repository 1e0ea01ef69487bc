package proxy

import (
	"net"
	"time"

	"github.com/windtunnel/windtunnel/scenarios/internal/wait"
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
	opened  time.Time
	onReset func() // may be nil
	deaf    bool   // nothing passes any more, in either direction
}

// Connect connects a client to its node, or resets it and returns nil. open is called once the node has accepted, and
// returns what is to be called before a fault resets the link. Either may be nil.
func (n *Network) Connect(client net.Conn, route Route, open func() (onReset func())) *Link {
	if !n.lookUp(route.Caller) {
		Reset(client)
		return nil
	}
	back, err := net.DialTimeout("tcp", route.Backend, DialTimeout)
	if err != nil {
		Reset(client) // refused, as by a host whose process is gone
		return nil
	}
	k := &Link{Route: route, Client: client, Back: back, network: n, opened: time.Now()}
	if open != nil {
		k.onReset = open()
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.links[k] = true
	return k
}

// AwaitRequest waits until requests with an API key are not held. It returns false once the network is closed.
func (k *Link) AwaitRequest(key int16) bool {
	n := k.network
	n.mu.Lock()
	defer n.mu.Unlock()
	h := heldRequest{k.Requests(), key}
	for closed := n.holds.stops(h); closed && n.life.Err() == nil; closed = n.holds.closed[h] > 0 {
		n.changed.Wait()
	}
	return n.life.Err() == nil
}

// Await waits until bytes that are sent now get through a direction. It returns false if they never do.
func (k *Link) Await(d Direction) bool {
	n, sent := k.network, time.Now()
	n.mu.Lock()
	held := n.cuts.stops(d)
	for closed := held; (closed || k.deaf) && n.life.Err() == nil; closed = n.cuts.closed[d] > 0 {
		n.changed.Wait()
	}
	n.mu.Unlock()
	// A connection that was opened into the cut stands for a series of attempts to connect,
	// each with a short back-off of its own, and so does not wait.
	if held && n.nodeOf != nil && sent.Sub(k.opened) > retransmission {
		return wait.Sleep(n.life, untilRetransmission(time.Since(sent)))
	}
	return n.life.Err() == nil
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
