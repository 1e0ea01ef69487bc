package simfault

import (
	"slices"

	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
)

func init() { verbs.Define(&spec.AddBrokers{}, verb{operate: addBrokers}) }

// addBrokers starts brokers for the first time. It lasts until all of them serve.
func addBrokers(in *Injector, f *Fault) {
	in.startAddedNodes(f)
	in.operations.arrivals = append(in.operations.arrivals, f)
	in.track(f)
}

// startAddedNodes starts the nodes that an event adds, and makes them the event's hosts.
func (in *Injector) startAddedNodes(f *Fault) {
	for i := range in.Hosts {
		if in.Hosts[i].AddedBy == f.index+1 {
			f.Hosts = append(f.Hosts, netsim.HostID(i))
		}
	}
	in.World.Note(f.Event.Verb() + " " + in.names(f.Hosts))
	for _, h := range f.Hosts {
		if outage := in.outageOf(in.Hosts[h].Zone); outage != nil {
			mark.Hit("added-during-a-zone-outage")
			outage.Hosts = append(slices.Clip(outage.Hosts), h) // it starts with the rest of its zone
			continue
		}
		in.World.Start(h, 0)
	}
}

// outageOf is the active fault that has taken a whole zone down; nil if there is none.
func (in *Injector) outageOf(zone string) *Fault {
	for _, f := range in.Begun {
		if f.Event.TakesDown() && f.Event.Target.Zone == zone && !f.Over(in.now()) {
			return f
		}
	}
	return nil
}

// arriving reports whether a node has been added, and has not run yet.
func (in *Injector) arriving(h netsim.HostID) bool {
	adds := func(f *Fault) bool {
		return f.Event.Has(spec.AddsBrokers|spec.AddsControllers) && slices.Contains(f.Hosts, h)
	}
	return in.World.Boots(h) == 0 && slices.ContainsFunc(in.Begun, adds)
}

// arrivingIn returns the nodes of a target whose first process is still starting. They are no members yet, but fail with their machines.
func (in *Injector) arrivingIn(t *spec.Target) []netsim.HostID {
	switch t.Kind {
	case spec.TargetZone, spec.TargetNodes, spec.TargetBrokers, spec.TargetControllers, spec.TargetAll:
		return slices.DeleteFunc(in.find(t, false), func(h netsim.HostID) bool { return !mark.If(in.arriving(h), "added-before-a-zone-outage") })
	}
	return nil // the other targets choose among the members
}

func (in *Injector) allServe(brokers []netsim.HostID) bool {
	return !slices.ContainsFunc(brokers, func(h netsim.HostID) bool { return !in.Serves(h) })
}
