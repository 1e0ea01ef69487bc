package simfault

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
)

func init() {
	verbs.Define(&spec.Kill{}, verb{inject: kill, heal: startAgain})
	verbs.Define(&spec.PowerLoss{}, verb{inject: cutPower, heal: startAgain})
	verbs.Define(&spec.Pause{}, verb{inject: func(in *Injector, f *Fault) { in.strike(f, in.World.Pause) }, heal: resume})
}

func kill(in *Injector, f *Fault) { in.strike(f, in.Kill) }

func cutPower(in *Injector, f *Fault) { in.strike(f, in.CutPower) }

// strike does something to the hosts of a fault, and counts those whose state it changes.
func (in *Injector) strike(f *Fault, do func(netsim.HostID)) {
	w := in.World
	for _, h := range f.Hosts {
		state, starts := w.State(h), w.Starts(h)
		if do(h); w.State(h) != state || w.Starts(h) != starts {
			f.effects++
		}
	}
}

func startAgain(in *Injector, f *Fault) {
	for _, h := range f.Hosts {
		if !in.heldByOther(f, h, plan.With(spec.TakesDown)) {
			in.start(h)
		} else if !in.heldByOther(f, h, plan.With(spec.LosesPower)) {
			in.World.PowerOn(h)
		}
	}
}

func (in *Injector) start(h netsim.HostID) { in.startAfter(h, 0) }

// startAfter starts a process that a fault has taken down, unless it has been decommissioned. A restart's down_for
// is not cut short.
func (in *Injector) startAfter(h netsim.HostID, wait time.Duration) {
	if in.IsMember(h) && !in.Hosts[h].Spare || in.arriving(h) {
		in.World.Start(h, max(wait, in.downtimeLeft(h)))
	}
}

func resume(in *Injector, f *Fault) {
	for _, h := range f.Hosts {
		if !in.heldByOther(f, h, plan.With(spec.Freezes)) {
			in.World.Resume(h)
		}
	}
}
