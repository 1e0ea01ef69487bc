package simfault

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/lifecycle"
	"github.com/windtunnel/windtunnel/netsim"
)

func init() { define("add_brokers", verb{operate: addBrokers}) }

// addBrokers starts brokers for the first time. It lasts until all of them serve.
func addBrokers(in *Injector, f *Fault) {
	for i := range in.Hosts {
		if in.Hosts[i].AddedBy == f.index+1 {
			f.Hosts = append(f.Hosts, netsim.HostID(i))
		}
	}
	in.World.Note(f.Event.Verb() + " " + in.names(f.Hosts))
	for _, h := range f.Hosts {
		in.World.Start(h, 0)
	}
	in.operations.arrivals = append(in.operations.arrivals, f)
	in.track(f)
}

func (in *Injector) allServe(brokers []netsim.HostID) bool {
	return !slices.ContainsFunc(brokers, func(h netsim.HostID) bool {
		n := in.Node(h)
		return n == nil || n.State() != lifecycle.Running
	})
}
