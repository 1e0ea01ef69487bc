package simfault

import (
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/sim"
)

func init() {
	define("stress", verb{
		inject:  setStress,
		heal:    setStress,
		counter: perHost(func(w *sim.World, h netsim.HostID, _ *scenarios.Event) int64 { return w.Stressed(h) }),
		details: func(e *scenarios.Event) []string { return options{}.share("cpu", e.CPU) },
	})
}

// setStress takes from each host the largest share of its processor that an active event demands.
func setStress(in *Injector, f *Fault) {
	for _, h := range f.Hosts {
		share := scenarios.PPM(0)
		for active := range in.active(h) {
			share = max(share, active.Event.CPU)
		}
		in.World.SetStress(h, int64(share))
	}
}
