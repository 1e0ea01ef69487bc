package simfault

import (
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/scenarios"
)

func init() {
	cutsOff := func(f *Fault) bool { return !f.Event.TakesDown() }
	define("zone_outage", verb{
		inject: func(in *Injector, f *Fault) {
			switch {
			case cutsOff(f):
				in.World.Network().CutPairs(netsim.CutID(f.index), bothWays(f.Hosts, in.others(f.Hosts)))
			case f.Event.LosesPower():
				cutPower(in, f)
			default:
				kill(in, f)
			}
		},
		heal: func(in *Injector, f *Fault) {
			if cutsOff(f) {
				healCut(in, f)
			} else {
				startAgain(in, f)
			}
		},
		counter: packetsCut,
		whyNoEffect: func(in *Injector, f *Fault) string {
			if cutsOff(f) {
				return noPackets(in, f)
			}
			return in.didNotRun(f)
		},
		details: func(e *scenarios.Event) []string { return []string{e.Mode} },
	})
}
