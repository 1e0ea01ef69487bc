package host

import (
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// acceptBackoff is the pause after a failed accept: usually the process has no
// file descriptor left, which only time can change.
const acceptBackoff = 50 * time.Millisecond

// doors counts the connections that are open.
type doors struct {
	limits Limits
	mu     sync.Mutex
	open   int
	byIP   map[string]int
	nextID atomic.Uint64
}

func newDoors(l Limits) *doors { return &doors{limits: l, byIP: make(map[string]int)} }

// The properties that keep somebody out.
var (
	errConnections      = errors.New("the limit of max.connections or ulimit -n is reached")
	errConnectionsPerIP = errors.New("this address has reached max.connections.per.ip")
)

// enter counts a connection, unless there are too many beside so many open files.
func (d *doors) enter(ip string, node bool, files int) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	most, nodes := d.limits.connections(files)
	if node {
		most += nodes
	}
	switch {
	case d.open >= most:
		return errConnections
	case d.byIP[ip] >= d.limits.ConnectionsPerIP:
		return errConnectionsPerIP
	}
	d.open++
	d.byIP[ip]++
	return nil
}

// count returns how many accepted connections are open.
func (d *doors) count() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.open
}

func (d *doors) leave(ip string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.open--
	if d.byIP[ip]--; d.byIP[ip] == 0 {
		delete(d.byIP, ip)
	}
}

func (h *Host) newConnection(raw net.Conn, peer string) *connection {
	c := &connection{id: edge.ConnID(h.doors.nextID.Add(1)), peer: peer, raw: raw, direct: newDirect(raw)}
	c.begun.abort = c.abort
	c.out.init(&h.unread)
	c.ahead.init()
	c.moved.Store(time.Now().UnixNano())
	return c
}

// accept takes connections of one listener until its socket is closed.
func (h *Host) accept(l *Listener) {
	for {
		raw, err := l.Socket.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			h.log.Warn("accept failed", "listener", l.Name, "cause", err)
			select {
			case <-h.dialing.Done():
				return
			case <-time.After(acceptBackoff):
			}
			continue
		}
		ip := hostOf(raw.RemoteAddr())
		if err := h.doors.enter(ip, l.Nodes, h.disk.files.count()); err != nil {
			h.log.Info("refused a connection", "listener", l.Name, "peer", ip, "cause", err)
			_ = raw.Close() // never used
			continue
		}
		h.tasks.Go(func() {
			defer h.doors.leave(ip)
			h.welcome(l, raw, ip)
		})
	}
}

// welcome serves an accepted connection.
func (h *Host) welcome(l *Listener, raw net.Conn, ip string) {
	conn, principal, err := h.secureServer(raw, h.cfg.Security[l.Number])
	if err != nil {
		h.log.Info("refused a connection", "listener", l.Name, "peer", ip, "cause", err)
		_ = raw.Close() // never used
		return
	}
	c := h.newConnection(conn, ip)
	c.inbound, c.strangerBytes = true, l.StrangerBytes
	if !h.track(c) {
		return
	}
	defer h.untrack(c)
	h.inbox.push(arrival{conn: c, event: edge.Event{
		Kind: edge.EventConnOpened, Conn: c.id, Listener: l.Number, Peer: ip, Principal: principal,
	}})
	h.serve(c)
}

func hostOf(a net.Addr) string {
	host, _, err := net.SplitHostPort(a.String())
	if err != nil {
		return a.String()
	}
	return host
}
