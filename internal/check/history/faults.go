package history

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	"github.com/windtunnel/windtunnel/internal/scenario/guarantee"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Faults records when the events of the timeline were active. The fault injector writes it.
type Faults struct {
	Windows []*Window // in the order in which they began
	// Planned is when the first event is due, even if it turns out to have no effect; Never if that is unknown.
	Planned clock.Instant
	// Recovery is expect.recovery: the time after each heal that still counts as the fault's.
	Recovery time.Duration
}

// Window is the time in which one event was active. To is Never until its end is known.
type Window struct {
	From, To clock.Instant
	Event    *plan.Event
	// Delay is how long after From the event is known to have had no effect yet, because an operator's command was slow.
	Delay   time.Duration
	outages []Span
}

// Over reports whether the event has ended.
func (w *Window) Over(now clock.Instant) bool { return w.To <= now }

// Begin records an event that has just begun. The caller sets the window's end once it is known.
func (f *Faults) Begin(e *plan.Event, now clock.Instant) *Window {
	w := &Window{From: now, To: clock.Never, Event: e}
	f.Windows = append(f.Windows, w)
	return w
}

// Any reports whether an event of some kind has begun.
func (f *Faults) Any(is func(*plan.Event) bool) bool {
	return slices.ContainsFunc(f.Windows, func(w *Window) bool { return is(w.Event) })
}

// First is when the first event begins, or Never.
func (f *Faults) First() clock.Instant {
	if len(f.Windows) > 0 {
		return min(f.Planned, f.Windows[0].From)
	}
	return f.Planned
}

// LastHeal is when the last event ended, or began if it has no end; Origin without events.
func (f *Faults) LastHeal() clock.Instant {
	return f.LastHealOf(func(*plan.Event) bool { return true })
}

// LastHealOf is LastHeal for the events of some kind.
func (f *Faults) LastHealOf(is func(*plan.Event) bool) clock.Instant {
	at := Origin
	for _, w := range f.Windows {
		switch {
		case !is(w.Event):
		case w.To == clock.Never:
			at = max(at, w.From)
		default:
			at = max(at, w.To)
		}
	}
	return at
}

// end is when an event and the recovery from it are over.
func (f *Faults) end(w *Window) clock.Instant {
	if w.To == clock.Never {
		return w.To
	}
	return w.To.Add(f.Recovery)
}

// PhaseOf is the phase of an instant.
func (f *Faults) PhaseOf(t clock.Instant) phase.Phase {
	if t < f.First() {
		return phase.Before
	}
	for _, w := range f.Windows {
		if t >= w.From && t <= f.end(w) {
			return phase.During
		}
	}
	return phase.After
}

// PhaseOfWait is where the latency or the error of a record counts. A wait that overlaps a fault is the fault's: records in
// flight are the usual victims of a crash. A fault does not excuse a record that had already stalled before it.
func (f *Faults) PhaseOfWait(wait Span) phase.Wait {
	due := f.PhaseOf(wait.From)
	if due == phase.During {
		return phase.Wait{Phase: due}
	}
	for _, w := range f.Windows {
		if w.From < wait.From || w.From > wait.To {
			continue
		}
		if w.From.Sub(wait.From) < StallMin {
			return phase.Wait{Phase: phase.During}
		}
		return phase.Wait{Phase: due, IntoFault: true}
	}
	return phase.Wait{Phase: due}
}

// Overlap is how much of a time span lies within faults.
func (f *Faults) Overlap(from, to clock.Instant) (sum time.Duration) {
	for _, w := range f.Windows {
		begin, end := max(from, w.From), min(to, f.end(w))
		if end > begin {
			sum += end.Sub(begin)
			from = end
		}
	}
	return sum
}

// cause is the fault to which a stall is attributed: the newest fault that was active when the stall began, give or
// take StallMin, or else the first that began during the stall, or else the one that ended last before it: a returning
// broker can stall a partition long after the heal. It is nil before the first fault.
func (f *Faults) cause(from, to clock.Instant) (cause *Window) {
	for _, w := range f.Windows {
		if w.From <= to && f.end(w) >= from && (cause == nil || w.From <= from.Add(StallMin)) {
			cause = w
		}
	}
	if cause != nil {
		return cause
	}
	for _, w := range f.Windows {
		if w.From <= from && (cause == nil || w.To >= cause.To) {
			cause = w
		}
	}
	return cause
}

// quietAfter is how long after a fault every broker knows the leaders: a session (9 s) for fencing, and time
// for the metadata to spread.
const quietAfter = time.Minute

// quiet reports whether no fault has been active for a while.
func (f *Faults) quiet(now clock.Instant) bool {
	return !slices.ContainsFunc(f.Windows, func(w *Window) bool {
		return now >= w.From && (w.To == clock.Never || now <= w.To.Add(quietAfter))
	})
}

// CoordinatorsMayForget reports whether the configuration lets __consumer_offsets lose acknowledged records,
// and a fault that destroys data has been injected.
func (h *History) CoordinatorsMayForget() bool {
	return !h.Guarantees.Made(guarantee.ClaimSingleOwner) && h.Faults.Any(func(e *plan.Event) bool {
		return e.Has(spec.ReplacesDisk | spec.LosesPower | spec.DamagesData | spec.FailsSyncs)
	})
}

// Period is the part of a run that a threshold is about.
type Period string

// The periods, as reports spell them.
const (
	During  Period = "during"
	Outside Period = "outside"
	Whole   Period = "whole"
)

// Phases are the phases that make up the time during faults, or the time outside them.
func (p Period) Phases() []phase.Phase {
	if p == During {
		return []phase.Phase{phase.During}
	}
	return []phase.Phase{phase.Before, phase.After}
}

// Tally counts something by the phase in which it happened.
type Tally [phase.Count]int64

// Total is the count over the whole run.
func (t *Tally) Total() (n int64) {
	for _, x := range t {
		n += x
	}
	return n
}

// In is the count during faults, or outside them.
func (t *Tally) In(period Period) (n int64) {
	for _, p := range period.Phases() {
		n += t[p]
	}
	return n
}
