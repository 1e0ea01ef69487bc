package simfault

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/run/operator"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
)

func init() {
	details := func(e *plan.Event) []string {
		return append([]string{fmt.Sprint("disk ", e.Target.Disk)}, restartDetails(e)...)
	}
	verbs.Define(&spec.ReplaceDisk{}, verb{operate: replaceDisks, details: details})
	verbs.Define(&spec.DrainDisk{}, verb{details: details, operate: func(in *Injector, f *Fault) {
		isRetired := func(broker int32) bool {
			isBroker := func(h netsim.HostID) bool { return in.Hosts[h].NodeID == broker }
			return mark.If(slices.ContainsFunc(in.Decommissioned, isBroker), "drain-of-a-retired-broker")
		}
		in.runScript(f, &operator.DiskDrain{Brokers: in.nodeIDs(f), Disk: int(f.Event.Target.Disk), IsRetired: isRetired})
	}})
}

// replaceDisks restarts brokers together, also those that are down. The poll that finds a process gone replaces its disk.
func replaceDisks(in *Injector, f *Fault) {
	in.World.Note(f.Event.Verb() + " " + in.names(f.Hosts))
	r := &groupRestart{fault: f, next: in.now().Add(pollEvery)}
	for _, h := range f.Hosts {
		r.nodes = append(r.nodes, in.beginRestart(h, f, orchestratorDelay))
	}
	in.open(f)
	in.restarts = append(in.restarts, r)
	for i := range r.nodes {
		in.pollExit(&r.nodes[i])
	}
}

// replaceDisk gives a broker that has exited its empty disk, ends the faults of the old disk, and starts the broker.
func (in *Injector) replaceDisk(r *restart) {
	target := &r.fault.Event.Target
	in.emptyDisk(r.host, target)
	for _, f := range in.Begun {
		isOfDisk := f.Event.Target.HasDisk && f.Event.Target.Disk == target.Disk && slices.Equal(f.Hosts, []netsim.HostID{r.host})
		if isOfDisk && plan.Is[*spec.DiskFault](f.Event) {
			in.Heal(f)
		}
	}
	if !in.heldByOther(r.fault, r.host, plan.With(spec.TakesDown)) {
		in.startAfter(r.host, r.down)
	}
}
