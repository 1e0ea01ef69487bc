// Package proxy is the network of a real run. Every node is reached through a TCP proxy on loopback, which holds, delays
// or resets what passes in either direction. It knows nodes and clients as parties, by their names, and no processes.
package proxy

import (
	"context"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Network stands between every two parties. It learns which client has made a connection from its Dialer, and
// otherwise from the client id of the connection's first request.
type Network struct {
	// Sent is called for each request when its sender has written it, whatever a fault then does. It may be nil.
	Sent        func(route Route, connection int64, key int16)
	connections atomic.Int64

	nodeOf func(clientID string) string
	life   context.Context // until it is closed
	end    context.CancelFunc

	mu         sync.Mutex
	changed    *sync.Cond
	cuts       barrier[Direction]
	holds      barrier[heldRequest]
	names      barrier[string] // of parties whose DNS lookups get no response
	off        map[string]int  // parties without power, by how many faults
	exempt     []string
	impairment map[Direction][]*Impairment
	random     *rand.Rand
	links      map[*Link]bool
	callers    map[string]string // by the address that a client's connection comes from
	aliases    map[string]string // parties, by client id
	nodes      map[string]bool
	unknown    []string              // client ids that belong to no party
	ports      map[string]*nodePorts // by node
}

// Direction is from one party to another.
type Direction struct{ From, To string }

// Between lists the directions from the first set to the second, the other way, or both, as an event's direction says.
func Between(a, b []string, direction string) (out []Direction) {
	for _, x := range a {
		for _, y := range b {
			if direction != "to" {
				out = append(out, Direction{x, y})
			}
			if direction != "from" {
				out = append(out, Direction{y, x})
			}
		}
	}
	return out
}

// DialTimeout bounds a connection attempt on loopback.
const DialTimeout = 5 * time.Second

// New returns a network without faults. nodeOf returns the party of the node that uses a client id. It is nil if nodes
// use their parties as client ids.
func New(seed uint64, nodeOf func(clientID string) string) *Network {
	n := &Network{
		nodeOf: nodeOf, random: rand.New(rand.NewPCG(seed, 1)),
		cuts: newBarrier[Direction](), holds: newBarrier[heldRequest](), names: newBarrier[string](),
		impairment: map[Direction][]*Impairment{}, links: map[*Link]bool{}, off: map[string]int{},
		callers: map[string]string{}, aliases: map[string]string{}, nodes: map[string]bool{}, ports: map[string]*nodePorts{},
	}
	n.changed = sync.NewCond(&n.mu)
	n.life, n.end = context.WithCancel(context.Background())
	return n
}

// DialFunc makes a connection.
type DialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// Dialer connects a client to proxies that know it: several clients may have one client id.
func (n *Network) Dialer(party string) DialFunc {
	dialer := net.Dialer{Timeout: DialTimeout}
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := dialer.DialContext(ctx, network, address)
		if err == nil {
			n.mu.Lock()
			n.callers[c.LocalAddr().String()] = party
			n.mu.Unlock()
		}
		return c, err
	}
}

// Alias names the party that uses a client id, for a client that cannot use Dialer.
func (n *Network) Alias(clientID, party string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.aliases[clientID] = party
}

// callerOf is the party that has made a connection which begins with a request of a client id.
func (n *Network) callerOf(c net.Conn, clientID string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	address := c.RemoteAddr().String()
	name, ok := n.callers[address]
	delete(n.callers, address)
	switch {
	case ok:
		return name
	case n.aliases[clientID] != "":
		return n.aliases[clientID]
	case n.nodeOf == nil:
	case n.nodes[n.nodeOf(clientID)]:
		return n.nodeOf(clientID)
	case !slices.Contains(n.unknown, clientID):
		n.unknown = append(n.unknown, clientID)
	}
	return clientID
}

// Unknown lists the client ids that belong to no party. No fault has applied to their connections.
func (n *Network) Unknown() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.unknown)
}

// Connected reports whether a party still has a connection to a node.
func (n *Network) Connected(party string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	for k := range n.links {
		if k.Caller == party {
			return true
		}
	}
	return false
}

// Reset ends every connection of a party and returns how many there were.
func (n *Network) Reset(party string) (count int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for k := range n.links {
		if k.Caller == party || k.Node == party {
			k.Reset()
			count++
		}
	}
	return count
}

// Close ends every proxy and connection.
func (n *Network) Close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.end()
	n.changed.Broadcast()
	for _, node := range n.ports {
		node.release()
	}
	for k := range n.links {
		_ = k.Client.Close()
		_ = k.Back.Close()
	}
}
