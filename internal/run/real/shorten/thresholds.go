package shorten

import (
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/timeouts"
)

// A threshold is about a length of time, such as the longest stall, or about an amount that grows with time, such as a
// lag, a count or a percentile. The limit of the first kind is one more timeout. One of the second kind keeps its time if
// a real run checks it, and is otherwise left out and named.

// limitsLength reports whether a threshold is about the longest of some durations.
func limitsLength(a *spec.Assertion) bool {
	return a.Unit == spec.UnitDuration && a.Stat == "max" && !metric.IsSum(a.Metric)
}

// growsWithTime reports whether a threshold would mean something else in less time. One that only asks whether
// something happens at all would not.
func growsWithTime(a *spec.Assertion) bool {
	happens := a.Stat == "" && a.Limit <= 1 && a.Compare.Holds(1, a.Limit) == a.Compare.Holds(math.MaxInt64, a.Limit)
	return !limitsLength(a) && !happens
}

func durationLimits(x *spec.Expect) (limits []timeouts.Timeout) {
	for _, a := range slices.Concat(x.DuringFault, x.Thresholds) {
		if limitsLength(&a) && a.Limit > 0 {
			limits = append(limits, timeouts.Timeout{Property: "the limit of " + a.Metric, Value: time.Duration(a.Limit), Latest: time.Duration(a.Limit)})
		}
	}
	return limits
}

// faultsSpan is from the first event to the last heal, and so much longer.
func (p *plan) faultsSpan(after time.Duration) span {
	s := p.scenario
	all := span{from: s.Duration}
	for i := range s.Timeline {
		all = span{min(all.from, s.Timeline[i].At), max(all.to, s.Timeline[i].End()+after)}
	}
	return all
}

// periodOf is the time on which a threshold's value depends. A lag includes what has piled up before its period.
func (p *plan) periodOf(a *spec.Assertion, duringFault bool) span {
	if duringFault && !a.Whole() && !metric.IsBacklog(a.Metric) {
		return p.faultsSpan(p.scenario.Expect.Recovery)
	}
	return span{0, p.scenario.Duration}
}

func (p *plan) keepThresholds() {
	s, x := p.scenario, &p.scenario.Expect
	for i, a := range slices.Concat(x.DuringFault, x.Thresholds) {
		if growsWithTime(&a) && metric.SourceOf(a.Metric) <= metric.Real {
			period := p.periodOf(&a, i < len(x.DuringFault))
			p.keep(period.from, period.to, a.String())
		}
	}
	for _, r := range x.AfterHeal {
		if metric.SourceOfRecovery(r.Name) <= metric.Real {
			period := p.faultsSpan(r.Within)
			p.keep(period.from, period.to, "after_heal "+r.Name)
		}
	}
	for i := range s.Timeline {
		e := &s.Timeline[i]
		recovered := e.End() + x.Recovery
		p.keep(e.End(), recovered, "expect.recovery")
		// The load must go on for long enough to show a stall that exceeds a limit, during the fault or after it.
		for _, a := range x.DuringFault {
			p.keepLimit(e.At, &a)
		}
		for _, a := range x.Thresholds {
			p.keepLimit(recovered, &a)
		}
	}
}

func (p *plan) keepLimit(from time.Duration, a *spec.Assertion) {
	if limitsLength(a) {
		p.keep(from, from+time.Duration(a.Limit)+p.limits.Quiet, a.String())
	}
}

// dropChangedThresholds removes the thresholds that only a simulation checks, if their time has been cut.
func (p *plan) dropChangedThresholds(x *spec.Expect) {
	drop := func(name string, changed bool) bool {
		if changed && !slices.Contains(p.dropped, name) {
			p.dropped = append(p.dropped, name)
		}
		return changed
	}
	x.DuringFault = slices.DeleteFunc(slices.Clone(x.DuringFault), func(a spec.Assertion) bool {
		return drop(a.String(), growsWithTime(&a) && !p.scale.keeps(p.periodOf(&a, true)))
	})
	x.Thresholds = slices.DeleteFunc(slices.Clone(x.Thresholds), func(a spec.Assertion) bool {
		return drop(a.String(), growsWithTime(&a) && !p.scale.keeps(p.periodOf(&a, false)))
	})
	x.AfterHeal = slices.DeleteFunc(slices.Clone(x.AfterHeal), func(r spec.Recovery) bool {
		period := p.faultsSpan(r.Within)
		if metric.CountsFromBoot(r.Name) {
			period.from = 0
		}
		return drop("after_heal "+r.Name, !p.scale.keeps(period))
	})
}
