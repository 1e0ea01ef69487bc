package simfault

import (
	"fmt"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
)

func init() {
	verbs.Define(&spec.LinkFault{}, verb{
		inject: degrade,
		heal: func(in *Injector, f *Fault) {
			for _, way := range directions(f) {
				in.World.Network().Restore(in.now(), way)
			}
		},
		counter: func(in *Injector, f *Fault) (n int64) {
			for _, way := range directions(f) {
				if in.World.Network().DegradationMet(way) {
					n++
				}
			}
			return n
		},
		whyNoEffect: noPackets,
		subject:     sides,
		details: func(e *plan.Event) []string {
			return options{}.delay("latency", e.Latency).delay("jitter", e.Jitter).
				share("loss", e.Loss).share("duplicate", e.Duplicate).share("reorder", e.Reorder).share("corrupt", e.Corrupt).
				add(e.Bandwidth > 0, fmt.Sprintf("%g Mbit/s", float64(e.Bandwidth)/1e6))
		},
	})
}

// degrade makes links worse in both directions.
func degrade(in *Injector, f *Fault) {
	e := f.Event
	a, b := in.ends(e)
	d := netsim.Degradation{ // its jitter goes both ways, the scenario's only up
		Latency: e.Latency + e.Jitter/2, Jitter: e.Jitter / 2, LossPPM: int32(e.LostPackets()), DuplicatePPM: int32(e.Duplicate),
		ReorderPPM: int32(e.Reorder), BytesPerSecond: e.Bandwidth.BytesPerSecond(),
	}
	ways := directions(f)
	in.World.Network().Degrade(in.now(), ways[0], a, b, d)
	in.World.Network().Degrade(in.now(), ways[1], b, a, d)
}

// directions are the network's ids for the two directions of a fault.
func directions(f *Fault) [2]netsim.DegradeID {
	return [2]netsim.DegradeID{netsim.DegradeID(2 * f.number), netsim.DegradeID(2*f.number + 1)}
}
