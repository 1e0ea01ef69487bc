package proxy

import (
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/windtunnel/windtunnel/internal/system/loopback"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// A host whose broker is gone refuses connections. Clients treat that differently from a connection that is accepted and
// then reset: kafkajs, for one, refreshes its metadata only after the first. So a node's proxies listen only while it does.

// nodePorts are the ports through which one node is reached. The network's lock guards them.
type nodePorts struct {
	backend  string
	ports    []*port
	refusing bool
}

type port struct {
	reserved *loopback.Port // so that no other socket takes it while it refuses
	listener net.Listener   // nil while it refuses
	handle   func(net.Conn)
}

// Serve opens a proxy to a node and returns its address.
func (n *Network) Serve(node, backend string) (address string, err error) {
	n.mu.Lock()
	n.portsOf(node).backend = backend
	n.mu.Unlock()
	return n.Listen(node, func(c net.Conn) { n.pass(c, node, backend) })
}

// Listen opens a port for a node, and handles each connection in a goroutine.
func (n *Network) Listen(node string, handle func(net.Conn)) (address string, err error) {
	reserved, l, err := loopback.Listen()
	if err != nil {
		return "", fmt.Errorf("open the proxy of %s: %w", node, err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	p := &port{reserved: reserved, handle: handle}
	all := n.portsOf(node)
	all.ports = append(all.ports, p)
	n.nodes[node] = true
	p.serve(l)
	if all.refusing {
		p.close()
	}
	return reserved.Addr.String(), nil
}

func (n *Network) portsOf(node string) *nodePorts {
	if n.ports[node] == nil {
		n.ports[node] = &nodePorts{}
	}
	return n.ports[node]
}

// NodeExited makes a node's proxies refuse connections until the node listens again. A machine without power refuses nothing.
func (n *Network) NodeExited(node string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	all := n.portsOf(node)
	if all.refusing || all.backend == "" || n.off[node] > 0 || n.life.Err() != nil {
		return
	}
	all.refusing = true
	for _, p := range all.ports {
		p.close()
	}
	go n.awaitNode(node, all.backend)
}

// probeEvery is how often a node that is down is checked for its return.
const probeEvery = 10 * time.Millisecond

func (n *Network) awaitNode(node, backend string) {
	for accepting := false; !accepting && wait.Sleep(n.life, probeEvery); {
		probe, err := net.DialTimeout("tcp", backend, DialTimeout)
		if err != nil {
			continue
		}
		_ = probe.Close() // nothing was sent
		n.mu.Lock()
		accepting = n.stopRefusing(node)
		n.mu.Unlock()
	}
}

// stopRefusing reports whether all ports of a node are open. The caller holds the network's lock.
func (n *Network) stopRefusing(node string) bool {
	if n.life.Err() != nil {
		return false
	}
	all := n.portsOf(node)
	var err error
	for _, p := range all.ports {
		err = errors.Join(err, p.open())
	}
	all.refusing = err != nil
	return !all.refusing
}

func (all *nodePorts) release() {
	for _, p := range all.ports {
		p.close()
		p.reserved.Release()
	}
}

func (p *port) open() error {
	if p.listener != nil {
		return nil
	}
	l, err := net.ListenTCP("tcp", p.reserved.Addr)
	if err != nil {
		return err
	}
	p.serve(l)
	return nil
}

func (p *port) serve(l net.Listener) {
	p.listener = l
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go p.handle(c)
		}
	}()
}

func (p *port) close() {
	if p.listener != nil {
		_ = p.listener.Close() // it has nothing to flush
		p.listener = nil
	}
}
