package simfault

import (
	"fmt"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/sim"
)

// A fault without an effect was not injected, whatever it was aimed at: a run in which nothing happened proves nothing.

// Effects is how much a fault has disturbed so far.
func (in *Injector) Effects(f *Fault) int64 {
	if f.healed {
		return f.effects
	}
	return f.effects + in.counter(f) - f.baseline
}

func (in *Injector) counter(f *Fault) int64 {
	if f.verb.counter == nil {
		return 0
	}
	return f.verb.counter(in, f)
}

// perHost makes a counter of the sum over a fault's hosts.
func perHost(count func(w *sim.World, h netsim.HostID, e *plan.Event) int64) func(*Injector, *Fault) int64 {
	return func(in *Injector, f *Fault) (sum int64) {
		for _, h := range f.Hosts {
			sum += count(in.World, h, f.Event)
		}
		return sum
	}
}

// CheckEffects adds the faults that had no effect to Missed. One that is still active, because the run was
// interrupted, might yet have had one.
func (in *Injector) CheckEffects() {
	for _, f := range in.Begun {
		e := f.Event
		if e.Fault == "" || f.noEffect || in.Effects(f) > 0 {
			continue
		}
		if f.noEffect = true; !f.healed && e.End() > e.At {
			continue
		}
		why := in.didNotRun(f)
		if f.verb.whyNoEffect != nil {
			why = f.verb.whyNoEffect(in, f)
		}
		in.Missed = append(in.Missed, reports.Reason{
			Kind: reports.NoEffect, Verb: e.Verb(), Event: new(f.number),
			Text: fmt.Sprintf("%s at %s had no effect: %s", e.Verb(), f.From.Sub(history.Origin), why),
		})
	}
}

func (in *Injector) didNotRun(f *Fault) string { return in.listed(f.Hosts) + " was not running" }

// Injected counts the faults and the operator's actions that have begun and had an effect.
func (in *Injector) Injected() (faults, actions int) {
	for _, f := range in.Begun {
		switch {
		case f.noEffect:
		case f.Event.Fault != "":
			faults++
		default:
			actions++
		}
	}
	return faults, actions
}
