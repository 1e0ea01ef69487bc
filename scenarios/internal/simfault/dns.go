package simfault

import (
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/sim"
)

func init() {
	define("dns", verb{
		inject: func(in *Injector, f *Fault) {
			if f.Event.ChangeIP {
				f.effects = int64(in.World.Network().HalfOpen(in.now(), f.Hosts, in.allHosts()))
				return
			}
			for _, h := range f.Hosts {
				in.World.Network().SetLookups(h, false)
			}
		},
		heal: func(in *Injector, f *Fault) {
			for _, h := range f.Hosts {
				if !in.heldByOther(f, h, func(other *scenarios.Event) bool { return other.Fail }) {
					in.World.Network().SetLookups(h, true)
				}
			}
		},
		counter: perHost(func(w *sim.World, h netsim.HostID, e *scenarios.Event) int64 {
			if e.ChangeIP {
				return 0
			}
			return w.Network().LookupsInVain(h)
		}),
		whyNoEffect: func(in *Injector, f *Fault) string {
			if f.Event.ChangeIP {
				return noConnections(in, f)
			}
			return in.listed(f.Hosts) + " looked up no name"
		},
		details: func(e *scenarios.Event) []string {
			return options{}.add(e.ChangeIP, "another address").add(e.Fail, "lookups get no answer")
		},
	})
}
