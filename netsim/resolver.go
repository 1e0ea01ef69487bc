package netsim

import (
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
)

// Resolver says how the process of a host looks up names. The zero value caches nothing and blocks nothing, as Go's.
type Resolver struct {
	// CacheFor is how long the process reuses an address (a JVM's networkaddress.cache.ttl), and FailureCacheFor
	// how long it remembers a failed lookup (networkaddress.cache.negative.ttl). A new process starts with an empty cache.
	CacheFor, FailureCacheFor time.Duration
	// Blocking makes lookups run one at a time, and the process do nothing else meanwhile: see BlockedUntil.
	Blocking bool
}

// address identifies an IP address. No address is used twice, and 0 is none.
type address uint32

// endpoint is a host under one of the addresses that it has had.
type endpoint struct {
	host    HostID
	address address
}

// resolver is the state of name resolution in one process.
type resolver struct {
	Resolver
	cache []cachedName
	queue []int32 // the dials of a blocking resolver that wait for DNS; the first one's lookup is in flight
}

// cachedName is the result of a lookup. A failed one has address 0.
type cachedName struct {
	endpoint
	until clock.Instant
}

func (r *resolver) cached(h HostID, now clock.Instant) (a address, ok bool) {
	for _, c := range r.cache {
		if c.host == h && now < c.until {
			return c.address, true
		}
	}
	return 0, false
}

func (r *resolver) remember(e endpoint, now clock.Instant) {
	ttl := r.CacheFor
	if e.address == 0 {
		ttl = r.FailureCacheFor
	}
	if ttl > 0 {
		r.cache = slices.DeleteFunc(r.cache, func(c cachedName) bool { return c.until <= now })
		r.cache = append(r.cache, cachedName{endpoint: e, until: now.Add(ttl)})
	}
}

// Address returns a host's present IP address as text. A Dial to it needs no lookup, and gets no response once
// the host has another address.
func (n *Network) Address(h HostID) string {
	a := n.hosts[h].address
	text := fmt.Sprintf("10.%d.%d.%d", a>>16, a>>8&0xff, a&0xff)
	if n.literals == nil {
		n.literals = map[string]endpoint{}
	}
	n.literals[text] = endpoint{host: h, address: a}
	return text
}

// ChangeAddress gives a host a new IP address, which DNS returns at once. Its open connections become black holes, and
// so do attempts to reach the old address, from a cache or from Address. A connection that the host has closed still
// delivers its FIN. ChangeAddress returns the number of connections that it broke.
func (n *Network) ChangeAddress(now clock.Instant, h HostID) (broken int) {
	n.observe(now)
	n.addresses++
	n.hosts[h].address = n.addresses
	for e := range int32(len(n.dirs)) {
		r, peer := &n.dirs[e], &n.dirs[e^1]
		closing := r.end == endClosed && r.count > 0
		if r.from == h && r.to != h && !closing && !n.lookingUp(e) {
			r.black, peer.black = true, true
			broken++
		}
	}
	return broken
}

// BlockedUntil returns when the lookup that blocks a host's process times out, or 0 if none blocks it.
// Another lookup may follow at that instant.
func (n *Network) BlockedUntil(h HostID) clock.Instant {
	if q := n.hosts[h].resolver.queue; len(q) > 0 {
		return n.dirs[q[0]].tick
	}
	return 0
}

// lookUp resolves the name of a dial, behind the lookups that block its process.
func (n *Network) lookUp(d int32, now clock.Instant) {
	r := &n.hosts[n.dirs[d].from].resolver
	n.dirs[d].attempt.phase = lookup
	if (len(r.queue) > 0 || !n.beginLookup(d, now)) && r.Blocking {
		r.queue = append(r.queue, d)
	}
}

// beginLookup reports whether the cache or DNS responds at once. Otherwise the dial waits for LookupTimeout.
func (n *Network) beginLookup(d int32, now clock.Instant) (done bool) {
	from := &n.hosts[n.dirs[d].from]
	if a, ok := from.resolver.cached(n.dirs[d].to, now); ok {
		n.connectTo(d, a, now)
		return true
	}
	if !from.mute {
		n.endLookup(d, n.hosts[n.dirs[d].to].address, now)
		return true
	}
	from.vain++
	n.waitDial(d, now.Add(LookupTimeout))
	return false
}

// lookupTimedOut sends the query again, or fails the dial after LookupAttempts. It reports whether v is a delivery.
func (n *Network) lookupTimedOut(d int32, at clock.Instant, v *Delivery) (failed bool) {
	r := &n.dirs[d]
	from := &n.hosts[r.from]
	r.attempt.retries++
	switch {
	case !from.mute:
		n.endLookup(d, n.hosts[r.to].address, at)
	case r.attempt.retries < LookupAttempts:
		n.waitDial(d, at.Add(LookupTimeout))
		return false
	default:
		from.resolver.remember(endpoint{host: r.to}, at)
		failed = n.failDial(d, v)
	}
	for q := &from.resolver.queue; len(*q) > 0; {
		if *q = (*q)[1:]; len(*q) > 0 && !n.beginLookup((*q)[0], at) {
			break
		}
	}
	return failed
}

func (n *Network) endLookup(d int32, a address, now clock.Instant) {
	r := &n.dirs[d]
	r.attempt.retries = 0
	n.hosts[r.from].resolver.remember(endpoint{host: r.to, address: a}, now)
	n.connectTo(d, a, now)
}

// connectTo sends the first SYN of a dial to an address, or fails the dial if there is none.
func (n *Network) connectTo(d int32, a address, now clock.Instant) {
	r := &n.dirs[d]
	if a == 0 {
		r.attempt.phase = unresolved
		n.waitDial(d, now.Add(ResolveDelay))
		return
	}
	if a != n.hosts[r.to].address {
		r.black, n.dirs[d^1].black = true, true
	}
	n.sendSyn(d, now)
}
