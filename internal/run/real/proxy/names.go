package proxy

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// Everybody's name is an address of a proxy, and is looked up when a connection is
// made: a proxy that hears who is calling plays the name service.

// A resolver asks questionsMax times and waits questionTime for each answer.
const (
	questionsMax = 2
	questionTime = 5 * time.Second
)

// FailLookups leaves the DNS lookups of parties without a response. The heal returns how many there were.
func (n *Network) FailLookups(parties []string) (heal func() int) { return shut(n, &n.names, parties) }

// lookUp is false if the caller's questions for a name were not answered. As far as
// he can tell the connection is not there yet: nothing passes.
func (n *Network) lookUp(caller string) bool {
	for range questionsMax {
		n.mu.Lock()
		silent := n.names.stops(caller)
		n.mu.Unlock()
		if !silent {
			return true
		}
		if !wait.Sleep(n.life, questionTime) { // what the fault takes from the caller
			return false
		}
	}
	return false
}

// Move gives parties other addresses: what is connected to the old ones, or from
// them, hears nothing any more and is not told so. It returns how many connections
// there were.
func (n *Network) Move(parties []string) (count int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for k := range n.links {
		if !k.deaf && (slices.Contains(parties, k.Caller) || slices.Contains(parties, k.Node)) {
			k.deaf = true
			count++
		}
	}
	return count
}
