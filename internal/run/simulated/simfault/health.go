package simfault

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/broker/lifecycle"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
)

// Problem describes the first thing that keeps the cluster from being healthy; "" if there is none. It leaves out the nodes that an active
// fault keeps away.
func (in *Injector) Problem() string {
	host, found := in.ActiveController()
	if !found || in.HoldsDown(host) {
		return "no controller is active"
	}
	image := in.Image()
	for _, h := range slices.Concat(in.Controllers, in.Brokers) {
		if !in.HoldsDown(h) && in.IsMember(h) && !in.isServing(h, image) {
			return in.Hosts[h].Name + " is not serving"
		}
	}
	for _, t := range image.Topics {
		for i, p := range t.Partitions {
			if in.LeaderLogNamed(t.Name, int32(i)) == nil || in.HoldsBrokerDown(p.Leader) {
				return fmt.Sprintf("%s/%d has no leader", t.Name, i)
			}
			isAway := func(id int32) bool {
				return in.HoldsBrokerDown(id) || in.FailedByFault(id, log.Partition{Topic: t.Name, Index: int32(i)})
			}
			if slices.ContainsFunc(p.Replicas, func(id int32) bool { return slices.Contains(p.ISR, id) == isAway(id) }) {
				return fmt.Sprintf("%s/%d has the replicas %v and the ISR %v", t.Name, i, p.Replicas, p.ISR)
			}
		}
	}
	if unfinished := in.Unfinished(); len(unfinished) > 0 {
		return unfinished[0].Text
	}
	return ""
}

// isServing reports whether a node is ready, and a broker is unfenced and has the controller's metadata.
func (in *Injector) isServing(h netsim.HostID, image *meta.Image) bool {
	if !in.SeesReplicas() {
		return in.Serves(h)
	}
	n := in.Node(h)
	if n == nil || !n.Ready() {
		return false
	}
	if !slices.Contains(in.Brokers, h) {
		return true
	}
	registration := image.Broker(n.ID())
	return n.State() == lifecycle.Running && registration != nil && !registration.Fenced && n.Image().Offset >= image.Offset
}

// HoldsDown reports whether an active fault keeps a node out of the cluster.
func (in *Injector) HoldsDown(h netsim.HostID) bool {
	return slices.ContainsFunc(in.Begun, func(f *Fault) bool {
		out := f.Event.Has(spec.TakesDown | spec.Freezes | spec.Isolates)
		return out && in.Active(f) && slices.Contains(f.Hosts, h)
	})
}

// HoldsBrokerDown is HoldsDown for the id of a broker.
func (in *Injector) HoldsBrokerDown(id int32) bool {
	h, known := in.Broker(id)
	return known && in.HoldsDown(h)
}
