package fast

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/netsim"
)

// Near its limit a resource queues a burst for long, and single records cost it more than bursts show.
const (
	// busyShare is the share of the time from which a resource is busy.
	busyShare = 0.6
	// busyOver is the time over which that is measured, so that a burst or a short catch-up does not count.
	busyOver = 2 * time.Second
)

// loadMeter watches the disks, processors and links.
type loadMeter struct {
	steady, sample reading
}

// reading is how long each resource had been busy at an instant.
type reading struct {
	at   clock.Instant
	busy []time.Duration
}

// busy reports whether a resource was busy in the last stretch, or in a sample that has just ended.
func (m *loadMeter) busy(c *simcluster.Cluster, now clock.Instant, sampling, sampled bool) (busy bool) {
	if now.Sub(m.steady.at) >= busyOver {
		busy = m.steady.update(c, now) >= busyShare
	}
	switch {
	case sampling && m.sample.busy == nil:
		m.sample.update(c, now)
	case sampled:
		busy = m.sample.update(c, now) >= sampleBusyShare || busy
		m.sample.busy = nil
	}
	return busy
}

// sampleBusyShare is higher, because a sample begins with the last burst.
const sampleBusyShare = 0.8

// update returns the highest share of the time since the last reading for which a resource was busy.
func (r *reading) update(c *simcluster.Cluster, now clock.Instant) (highest float64) {
	w := c.World
	var busy []time.Duration
	for _, id := range slices.Concat(c.Brokers, c.Controllers) {
		p := w.Processor(now, id)
		busy = append(busy, w.Disk(id).Load(now).Busy, p.Busy, p.NetworkBusy, p.IOBusy)
	}
	for pipe := range netsim.PipeID(w.Network().Pipes()) {
		busy = append(busy, w.Network().BusyTime(now, pipe))
	}
	for i, before := range r.busy[:min(len(r.busy), len(busy))] {
		highest = max(highest, float64(busy[i]-before)/float64(now.Sub(r.at)))
	}
	r.at, r.busy = now, busy
	return highest
}
