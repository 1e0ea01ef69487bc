package live

import (
	"context"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/run/program/seeded"
)

// The simulation follows package time: the machine's clock, or that of a synctest bubble. Whichever goroutine needs the
// simulation locks it, which runs it up to the present, and the driver does so when its next event is due.

const (
	// tick is the shortest sleep of the driver. Events keep their exact order and times within the simulation; only a
	// response reaches its client up to a tick late. One wake-up for each event would cost more than the events.
	tick = time.Millisecond
	// WaitMax bounds each wait for the cluster.
	WaitMax = 5 * time.Minute
	// pollEvery is how often a wait checks the cluster.
	pollEvery = 20 * time.Millisecond
)

// InVirtualTime reports whether the caller runs in a synctest bubble or a simulated process, whose clocks have no monotonic reading.
func InVirtualTime() bool {
	now := time.Now()
	return now == now.Round(0) //nolint:staticcheck // Equal would ignore the monotonic reading
}

// inPlainBubble reports whether the caller runs in a bubble without the seeded runtime. Sockets and locks stop the clock there.
func inPlainBubble() bool { return InVirtualTime() && seeded.Current() == nil }

// present is the clock's time, as an instant of the simulation.
func (c *Cluster) present() clock.Instant { return history.Origin.Add(time.Since(c.origin)) }

// lock runs the simulation up to the present, and gives it to the caller.
func (c *Cluster) lock() {
	c.mu.Lock()
	if c.phase != stopped {
		c.sim.World.Run(max(c.present(), c.sim.World.Now())) // see runAhead
	}
}

// unlock performs what the caller has left for the present, and sets the driver's timer.
func (c *Cluster) unlock() {
	defer c.mu.Unlock()
	w := c.sim.World
	if w.Run(w.Now()); c.phase == stopped {
		return
	}
	c.updatePorts()
	if due := c.nextTick(); due != c.due {
		c.due = due
		c.timer.Reset(due.Sub(c.present()))
	}
}

func (c *Cluster) nextTick() clock.Instant {
	w := c.sim.World
	return (min(w.Next(), w.Now().Add(time.Hour)) + clock.Instant(tick-1)) / clock.Instant(tick) * clock.Instant(tick)
}

// runWhileAlone runs the events that no client notices, such as replication and heartbeats, without a timer for each.
func (c *Cluster) runWhileAlone() {
	for c.seeded != nil && c.phase == serving && c.seeded.Skip(c.nextTick().Sub(c.present())) {
		c.sim.World.Run(c.present())
	}
}

// drive runs the simulation whenever an event is due, until the cluster stops.
func (c *Cluster) drive() {
	for {
		select {
		case <-c.timer.C:
			c.steps.Add(1)
			c.lock()
			c.runWhileAlone()
			c.unlock()
		case <-c.done:
			return
		}
	}
}

// sleep lets time pass; the caller holds the lock. Once the clients are disconnected nothing ties the simulation to
// the clock, and it runs ahead.
func (c *Cluster) sleep(d time.Duration) {
	if c.phase != serving {
		c.origin, c.due = c.origin.Add(-d), 0
		c.sim.World.Run(c.after(d))
		return
	}
	c.unlock()
	defer c.lock()
	time.Sleep(d)
}

// await lets time pass until a condition holds, and reports whether it does; the caller holds the lock.
func (c *Cluster) await(ctx context.Context, limit time.Duration, holds func() bool) bool {
	for deadline := c.after(limit); !holds(); c.sleep(pollEvery) {
		if c.sim.World.Now() >= deadline || c.phase == stopped || ctx.Err() != nil {
			return false
		}
	}
	return true
}

func (c *Cluster) after(d time.Duration) clock.Instant { return c.sim.World.Now().Add(d) }
