package netsim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
)

var jvm = Resolver{CacheFor: 30 * time.Second, FailureCacheFor: 10 * time.Second, Blocking: true}

// dialer is host 0 of a network with the servers a and b.
type dialer struct {
	*Network
	t *testing.T
}

func newDialer(t *testing.T, r Resolver) dialer {
	ports := []Port{{Number: 1}}
	n := New(Topology{Hosts: []Host{{Name: "client", Resolver: r}, {Name: "a", Ports: ports}, {Name: "b", Ports: ports}},
		SameZone: Link{Latency: Constant(time.Millisecond)}}, 1)
	n.SetListening(1, true)
	n.SetListening(2, true)
	return dialer{n, t}
}

// dial connects to the hosts at a second, and compares the outcomes and their seconds.
func (n dialer) dial(second time.Duration, hosts []string, want ...string) {
	n.t.Helper()
	for i, host := range hosts {
		n.Dial(clock.Instant(second*time.Second), 0, edge.Dial{ID: edge.DialID(i), Host: host, Port: 1})
	}
	var got []string
	for v := new(Delivery); n.Next() != clock.Never; {
		if !n.Pop(n.Next(), v) || v.To != 0 {
			continue
		}
		outcome := map[edge.EventKind]string{edge.EventConnOpened: "open", edge.EventConnFailed: "failed"}[v.Event.Kind]
		got = append(got, fmt.Sprintf("%s %d", outcome, time.Duration(n.now)/time.Second))
	}
	if !slices.Equal(got, want) {
		n.t.Errorf("dialing %v at %d s: %q, want %q", hosts, second, got, want)
	}
}

// Goal: the cache hides a DNS outage until it expires, a failure is cached too, and a new process has no cache.
func TestResolverCache(t *testing.T) {
	n, a := newDialer(t, jvm), []string{"a"}
	n.dial(0, a, "open 0")
	n.SetLookups(0, false)
	n.dial(29, a, "open 29")
	n.dial(30, a, "failed 40")
	n.SetLookups(0, true)
	n.dial(49, a, "failed 49")
	n.dial(50, a, "open 50")
	n.SetLookups(0, false)
	n.HostDown(n.now, 0, Killed)
	n.dial(50, nil) // the FINs
	n.dial(51, a, "failed 61")
}

// Goal: a blocking resolver runs one lookup at a time, and another runs them side by side.
func TestBlockingLookups(t *testing.T) {
	both := []string{"a", "b"}
	n := newDialer(t, Resolver{})
	n.SetLookups(0, false)
	n.dial(0, both, "failed 10", "failed 10")

	n = newDialer(t, jvm)
	n.SetLookups(0, false)
	n.dial(0, both, "failed 10", "failed 20")
	n.Dial(clock.Instant(time.Minute), 0, edge.Dial{Host: "a", Port: 1})
	if got := n.BlockedUntil(0); got != clock.Instant(65*time.Second) {
		t.Errorf("blocked until %v, want 65 s", got)
	}
	n.SetLookups(0, true)
	n.dial(61, []string{"b"}, "open 65", "open 65")
	if got := n.BlockedUntil(0); got != 0 {
		t.Errorf("still blocked until %v", got)
	}
}

// Goal: an old address is a black hole, whether it is cached or written out, and the new one works.
func TestChangeAddress(t *testing.T) {
	n, a := newDialer(t, jvm), []string{"a"}
	old := []string{n.Address(1)}
	n.dial(0, a, "open 0")
	n.SetLookups(0, false)
	n.dial(1, old, "open 1")
	n.SetLookups(0, true)
	if broken := n.ChangeAddress(n.now, 1); broken != 2 {
		t.Errorf("%d connections broke, want 2", broken)
	}
	n.dial(2, []string{n.Address(1)}, "open 2")
	n.dial(3, a, "failed 130")
	n.dial(131, a, "open 131")
	n.dial(132, old, "failed 259")
}

// Goal: a middlebox keeps a connection that carries a frame within its time-out in either direction, and then drops it
// without a word to either end.
func TestIdleTimeout(t *testing.T) {
	p := newSocketPair(Host{IdleTimeout: time.Minute}, Host{})
	for _, from := range []HostID{0, 1, 0} {
		p.run(55 * time.Second)
		p.send(from, 10, false)
	}
	p.run(time.Minute)
	p.send(0, 10, false)
	p.send(1, 10, false)
	p.run(10 * time.Minute)
	if p.frames != [2]int{1, 2} || p.closed {
		t.Errorf("frames received: %v, closed: %t; want [1 2] and no close", p.frames, p.closed)
	}
}
