package simcluster

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
)

// deployment stops and starts consumers for their pauses. SIGTERM makes them leave their group, and a new process
// starts at the end. One that has not stopped by then is killed, as orchestrators do.
type deployment struct {
	orders  []order // in the order of their time
	next    int
	cluster *Cluster
}

type order struct {
	at    clock.Instant
	host  netsim.HostID
	start bool
}

func newDeployment(c *Cluster) *deployment {
	d := &deployment{cluster: c}
	for _, h := range c.Consumers {
		for _, p := range c.Plan.Workload.Consumers[c.Hosts[h].Entry].Pauses {
			d.orders = append(d.orders, order{history.Origin.Add(p.At), h, false}, order{history.Origin.Add(p.At + p.For), h, true})
		}
	}
	slices.SortStableFunc(d.orders, func(a, b order) int { return cmp.Compare(a.at, b.at) })
	return d
}

// Next implements sim.Timeline.
func (d *deployment) Next() clock.Instant {
	if d.next == len(d.orders) {
		return clock.Never
	}
	return d.orders[d.next].at
}

// Act implements sim.Timeline.
func (d *deployment) Act(now clock.Instant, w *sim.World) {
	for ; d.next < len(d.orders) && d.orders[d.next].at <= now; d.next++ {
		o := &d.orders[d.next]
		if d.cluster.Hosts[o.host].Spare {
			continue
		}
		if !o.start {
			w.Shutdown(o.host, 0)
			continue
		}
		d.cluster.Kill(o.host)
		w.Start(o.host, 0)
	}
}
