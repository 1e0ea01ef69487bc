package proxy

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Impairment is what one fault adds to the directions that it covers, while it
// lasts. Their bandwidth is shared.
type Impairment struct {
	Latency, Jitter time.Duration // the jitter is drawn between zero and this
	Loss            spec.PPM      // of chunks; lost ones are sent again
	Bandwidth       spec.Bandwidth
	busy            time.Time // until when what has come fills the bandwidth
	met             int       // chunks that have come its way
}

const (
	// retransmission is how long Linux waits at least before it sends again, and
	// retransmissionsMax how often the wait doubles.
	retransmission     = 200 * time.Millisecond
	retransmissionsMax = 6
)

// Impair begins a fault. The heal ends it and returns how much it has met.
func (n *Network) Impair(directions []Direction, w *Impairment) (heal func() int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, d := range directions {
		n.impairment[d] = append(n.impairment[d], w)
	}
	return func() int {
		n.mu.Lock()
		defer n.mu.Unlock()
		for _, d := range directions {
			n.impairment[d] = slices.DeleteFunc(n.impairment[d], func(other *Impairment) bool { return other == w })
		}
		return w.met
	}
}

// Due is when bytes that have come now arrive. What comes behind them on their
// connection arrives no sooner.
func (k *Link) Due(d Direction, bytes int) time.Time {
	n := k.network
	n.mu.Lock()
	defer n.mu.Unlock()
	at := time.Now()
	for _, w := range n.impairment[d] {
		at = n.through(w, at, bytes)
	}
	return at
}

func (n *Network) through(w *Impairment, at time.Time, bytes int) time.Time {
	w.met++
	if w.Bandwidth > 0 {
		if w.busy.Before(at) {
			w.busy = at
		}
		w.busy = w.busy.Add(time.Duration(int64(bytes) * 8 * int64(time.Second) / int64(w.Bandwidth)))
		at = w.busy
	}
	at = at.Add(w.Latency)
	if w.Jitter > 0 {
		at = at.Add(time.Duration(n.random.Int64N(int64(w.Jitter))))
	}
	for wait, tries := retransmission, 0; tries < retransmissionsMax && n.random.Int64N(1_000_000) < int64(w.Loss); tries++ {
		at = at.Add(wait)
		wait *= 2
	}
	return at
}
