package kafkatest

import (
	"net"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/internal/frame"
	"github.com/windtunnel/windtunnel/scenarios/internal/program"
)

const (
	// requestBytesMax is the default of socket.request.max.bytes. Kafka closes the connection at a larger prefix.
	requestBytesMax = 100 << 20
	// unreadResponsesMax is how many responses may wait for a client before its requests are no longer read.
	unreadResponsesMax = 64
)

// conn joins a client's socket or pipe to a simulated connection, with one goroutine for each direction.
type conn struct {
	cluster  *Cluster
	relay    *relay
	link     *link
	socket   net.Conn
	observed *program.Conn // nil for the cluster's own reads
	changed  sync.Cond     // of the link; on the cluster's lock
}

// connect dials a broker for a socket, which it owns from now on. It returns nil if the cluster takes no more clients.
func (c *Cluster) connect(r *relay, broker int, socket net.Conn) *conn {
	if c.phase == stopped || c.phase == checking && r == c.clients {
		_ = socket.Close()
		return nil
	}
	x := &conn{cluster: c, relay: r, socket: socket}
	x.changed.L = clusterLock{c}
	x.link = r.dial(c.sim.Hosts[c.sim.Brokers[broker]].Name, x.changed.Broadcast)
	if r == c.clients {
		x.observed = c.process.Connect()
	}
	c.conns[x] = struct{}{}
	c.runAhead(func() bool { return x.link.state != linkDialing })
	c.goroutines.Go(x.forwardRequests)
	c.goroutines.Go(x.forwardResponses)
	return x
}

// clusterLock lets a sync.Cond release and take the simulation.
type clusterLock struct{ *Cluster }

func (l clusterLock) Lock()   { l.lock() }
func (l clusterLock) Unlock() { l.unlock() }

// wait blocks until a condition on the link holds; the caller holds the cluster's lock.
func (x *conn) wait(holds func() bool) {
	for !holds() {
		x.changed.Wait()
	}
}

func (x *conn) forwardRequests() {
	var request []byte
	for {
		var err error
		if request, err = frame.Read(x.socket, request, requestBytesMax); err != nil {
			break
		}
		x.send(request)
	}
	x.cluster.lock()
	defer x.cluster.unlock()
	x.close()
}

// send waits until the simulated socket has room. A request on a link that has ended is dropped.
func (x *conn) send(frame []byte) {
	x.cluster.lock()
	defer x.cluster.unlock()
	l := x.link
	x.wait(func() bool {
		return l.ended() || l.state == linkOpen && !l.full && len(l.responses) < unreadResponsesMax
	})
	if l.ended() {
		return
	}
	if x.observed != nil {
		x.observed.Request(frame[prefixBytes:], time.Now())
	}
	x.relay.send(l, frame)
	x.cluster.answerAhead(l, frame[prefixBytes:])
}

func (x *conn) forwardResponses() {
	for frame := x.nextResponse(); frame != nil; frame = x.nextResponse() {
		if _, err := x.socket.Write(frame); err != nil {
			break
		}
	}
	x.cluster.lock()
	defer x.cluster.unlock()
	if tcp, ok := x.socket.(*net.TCPConn); ok && x.link.state == linkRefused {
		_ = tcp.SetLinger(0) // our kernel has accepted it already; a reset is the closest to a refusal
	}
	x.close()
}

// nextResponse returns nil once the link has ended and all its responses are delivered.
func (x *conn) nextResponse() []byte {
	x.cluster.lock()
	defer x.cluster.unlock()
	l := x.link
	if x.wait(func() bool { return len(l.responses) > 0 || l.ended() }); len(l.responses) == 0 {
		return nil
	}
	frame := l.responses[0]
	l.responses[0], l.responses = nil, l.responses[1:]
	x.changed.Broadcast()
	if x.observed != nil {
		x.observed.Response(frame[prefixBytes:], time.Now())
	}
	return frame
}

// close ends both directions; the caller holds the cluster's lock.
func (x *conn) close() {
	if _, open := x.cluster.conns[x]; !open {
		return
	}
	delete(x.cluster.conns, x)
	x.link.responses = nil
	x.relay.close(x.link)
	_ = x.socket.Close()
	if x.observed != nil {
		x.observed.Close(time.Now())
	}
}

// disconnect closes all connections.
func (c *Cluster) disconnect() {
	for x := range c.conns {
		x.close()
	}
}
