package live

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/lifecycle"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simfault"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
)

// WaitHealthy waits until a controller is active, every partition has a leader and all its replicas in sync, and the
// operator's actions are complete. Nodes that an active fault keeps down, paused or isolated are not waited for, but
// they must have left the ISRs. It also fails, once, if the cluster has refused an operator's action.
func (c *Cluster) WaitHealthy(ctx context.Context, limit time.Duration) error {
	c.lock()
	defer c.unlock()
	healthy := c.await(ctx, limit, func() bool { return len(c.faults.Missed) > 0 || c.problem() == "" })
	if missed := c.faults.Missed; len(missed) > 0 {
		c.collectRefusals()
		return fmt.Errorf("an operator's action failed: %s", missed[0].Text)
	}
	if !healthy {
		return timedOut("the cluster is not healthy after %s: %s", limit, c.problem())
	}
	return nil
}

// collectRefusals keeps the operator's actions that have failed for the next check.
func (c *Cluster) collectRefusals() {
	c.refusals = append(c.refusals, c.faults.Missed...)
	c.faults.Missed = nil
}

// Problem describes the first thing that keeps the cluster from being healthy; "" if there is none.
func (c *Cluster) Problem() string {
	c.lock()
	defer c.unlock()
	return c.problem()
}

func (c *Cluster) problem() string {
	active, host := c.sim.ActiveController()
	if active == nil || c.heldDown(host) {
		return "no controller is active"
	}
	image := active.Image()
	for _, h := range slices.Concat(c.sim.Controllers, c.sim.Brokers) {
		if !c.heldDown(h) && c.sim.IsMember(h) && !c.serves(h, image) {
			return c.sim.Hosts[h].Name + " is not serving"
		}
	}
	for _, t := range image.Topics {
		for i, p := range t.Partitions {
			if c.sim.LeaderNamed(t.Name, int32(i)) == nil || c.brokerHeldDown(p.Leader) {
				return fmt.Sprintf("%s/%d has no leader", t.Name, i)
			}
			if slices.ContainsFunc(p.Replicas, func(id int32) bool { return slices.Contains(p.ISR, id) == c.brokerHeldDown(id) }) {
				return fmt.Sprintf("%s/%d has the replicas %v and the ISR %v", t.Name, i, p.Replicas, p.ISR)
			}
		}
	}
	if unfinished := c.faults.Unfinished(); len(unfinished) > 0 {
		return unfinished[0].Text
	}
	return ""
}

// serves reports whether a node is ready, and a broker is unfenced and has the controller's metadata.
func (c *Cluster) serves(h netsim.HostID, image *meta.Image) bool {
	n := c.sim.Node(h)
	if n == nil || !n.Ready() {
		return false
	}
	if !slices.Contains(c.sim.Brokers, h) {
		return true
	}
	registration := image.Broker(n.ID())
	return n.State() == lifecycle.Running && registration != nil && !registration.Fenced && n.Image().Offset >= image.Offset
}

// heldDown reports whether an active fault keeps a node out of the cluster.
func (c *Cluster) heldDown(h netsim.HostID) bool {
	return slices.ContainsFunc(c.faults.Begun, func(f *simfault.Fault) bool {
		out := f.Event.Has(spec.TakesDown | spec.Freezes | spec.Isolates)
		return out && c.faults.Active(f) && slices.Contains(f.Hosts, h)
	})
}

func (c *Cluster) brokerHeldDown(id int32) bool {
	h, known := c.sim.Broker(id)
	return known && c.heldDown(h)
}
