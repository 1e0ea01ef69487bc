// Package dependency puts a TCP proxy on loopback before a database or a service of the user's, and makes it fail. It
// counts what each fault has met. Of the protocols it knows only how an HTTP/1 request begins, and it never ends TLS.
package dependency

import (
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/internal/system/loopback"
)

// Proxy is safe for concurrent use.
type Proxy struct {
	target Address
	port   *loopback.Port // stays reserved while the proxy refuses connections

	mu       sync.Mutex
	changed  *sync.Cond
	listener net.Listener // nil while the proxy refuses connections
	links    map[*link]bool
	faults   []*Fault // the active ones
	traffic  Traffic
	closed   bool
}

// Traffic is what has passed through a proxy.
type Traffic struct {
	Connections int64 // that reached the dependency
	HTTP        bool  // a connection carried HTTP/1 without TLS
	DialErr     error // of the last attempt that the dependency itself did not accept
}

// Listen opens a proxy, which must be closed. The dependency need not run yet.
func Listen(target Address) (*Proxy, error) {
	port, listener, err := loopback.Listen()
	if err != nil {
		return nil, fmt.Errorf("open a proxy to %s: %w", target.HostPort, err)
	}
	p := &Proxy{target: target, port: port, listener: listener, links: map[*link]bool{}}
	p.changed = sync.NewCond(&p.mu)
	go p.accept(listener)
	return p, nil
}

func (p *Proxy) accept(listener net.Listener) {
	for {
		client, err := listener.Accept()
		if err != nil {
			return
		}
		go p.pass(client.(*net.TCPConn))
	}
}

// Traffic returns what has passed so far.
func (p *Proxy) Traffic() Traffic {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.traffic
}

// Close ends the proxy and its connections.
func (p *Proxy) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	p.goDown()
	p.port.Release()
}

// goDown closes the port and resets every connection. The caller holds the lock.
func (p *Proxy) goDown() {
	if p.listener != nil {
		_ = p.listener.Close() // it has nothing to flush
		p.listener = nil
	}
	for k := range p.links {
		k.reset()
	}
}

// A child process that is being started has a copy of the closed listener, so the port can be busy for a moment.
const (
	reopenAttempts = 200
	reopenEvery    = 10 * time.Millisecond
)

// reopen opens the port again, unless a fault still refuses connections. The caller holds the lock.
func (p *Proxy) reopen() (err error) {
	if p.listener != nil || p.closed || p.active(Refuse) != nil {
		return nil
	}
	for range reopenAttempts {
		if p.listener, err = net.Listen("tcp", p.port.Addr.String()); err == nil {
			go p.accept(p.listener)
			return nil
		}
		time.Sleep(reopenEvery)
	}
	return fmt.Errorf("open the proxy to %s again: %w", p.target.HostPort, err)
}

// Effect is what a fault does, spelled as in a scenario.
type Effect string

// The effects.
const (
	// Refuse resets all connections and closes the port. It does so at the next contact, because a closed port counts no attempts.
	Refuse Effect = "refuse"
	// Hang holds all bytes. A held request never arrives if its client gives up.
	Hang Effect = "hang"
	// Cut lets a request arrive, and resets its connection in place of the response.
	Cut Effect = "cut"
	// Unavailable responds to each HTTP/1 request with status 503, and passes none on.
	Unavailable Effect = "http_503"
)

// Describe says what the effect does, as the end of a sentence about a dependency.
func (e Effect) Describe() string {
	return map[Effect]string{
		Refuse: "refused connections", Hang: "did not respond", Cut: "closed connections before it responded",
		Unavailable: "responded with status 503",
	}[e]
}

// Fault lasts until it is healed.
type Fault struct {
	proxy  *Proxy
	effect Effect
	met    chan struct{}
	hits   int
	metAt  time.Time

	reach Reach
	// movesThroughHTTP and httpResponses are for [Fault.MoveThroughHTTP].
	movesThroughHTTP bool
	httpResponses    int
}

// Inject begins a fault.
func (p *Proxy) Inject(effect Effect) *Fault {
	p.mu.Lock()
	defer p.mu.Unlock()
	f := &Fault{proxy: p, effect: effect, met: make(chan struct{})}
	p.faults = append(p.faults, f)
	return f
}

// active returns nil if no fault has an effect. The caller holds the lock.
func (p *Proxy) active(effect Effect) *Fault {
	if i := slices.IndexFunc(p.faults, func(f *Fault) bool { return f.effect == effect }); i >= 0 {
		return p.faults[i]
	}
	return nil
}

// hit counts a hit for each fault with an effect, and reports whether there is one. The caller holds the lock.
func (p *Proxy) hit(effect Effect) bool {
	for _, f := range p.faults {
		if f.effect != effect {
			continue
		}
		if f.hits++; f.hits == 1 {
			f.metAt = time.Now()
			close(f.met)
		}
	}
	return p.active(effect) != nil
}

// Met is closed at the first hit.
func (f *Fault) Met() <-chan struct{} { return f.met }

// Hits returns how often the fault has met traffic, and when it first did.
func (f *Fault) Hits() (count int, first time.Time) {
	f.proxy.mu.Lock()
	defer f.proxy.mu.Unlock()
	return f.hits, f.metAt
}

// Heal ends the fault, unless it is over.
func (f *Fault) Heal() error {
	p := f.proxy
	p.mu.Lock()
	defer p.mu.Unlock()
	p.faults = slices.DeleteFunc(p.faults, func(other *Fault) bool { return other == f })
	p.changed.Broadcast()
	return p.reopen()
}

// WhyNoHit says why a fault without hits had no effect.
func (f *Fault) WhyNoHit() string {
	if f.effect == Unavailable {
		return "no HTTP/1 request without TLS came to the proxy"
	}
	return "no request came to the proxy"
}
