package simfault

import (
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
)

func init() {
	verbs.Define(&spec.Stress{}, verb{
		inject:  setStress,
		heal:    setStress,
		counter: perHost(func(w *sim.World, h netsim.HostID, _ *plan.Event) int64 { return w.Stressed(h) }),
		details: func(e *plan.Event) []string { return options{}.share("cpu", e.Action.(*spec.Stress).CPU) },
	})
}

// setStress takes from each host the largest share of its processor that an active event demands.
func setStress(in *Injector, f *Fault) {
	for _, h := range f.Hosts {
		share := spec.PPM(0)
		for active := range in.active(h) {
			if keys, ok := active.Event.Action.(*spec.Stress); ok {
				share = max(share, keys.CPU)
			}
		}
		in.World.SetStress(h, int64(share))
	}
}
