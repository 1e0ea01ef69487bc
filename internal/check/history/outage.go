package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// HealthyMin is how long every partition and group must work without a stall for an outage to be over. It is longer
// than a broker's session, so that the stalls of one failover stay together.
const HealthyMin = 10 * time.Second

// AddStall counts a stall of some clients as an outage, if it is long enough and a fault has caused it. It is for a caller that has
// measured the stalls itself.
func (f *Faults) AddStall(s Span) {
	if w := f.cause(s.From, s.To); w != nil && s.Length() >= StallMin {
		w.addStall(s)
	}
}

// addStall adds a stall to the outages of the event that it is attributed to.
func (w *Window) addStall(s Span) {
	if s.To <= w.From {
		return
	}
	repairs := s.From < w.From && w.Event != nil && w.Event.Has(spec.Repairs)
	if s.From.Sub(w.From) < w.Delay+HealthyMin && !repairs {
		s.From = max(w.From, min(s.From, w.From.Add(w.Delay)))
	}
	// The outages are in the order of time and apart. Those from first up to last are close to the stall.
	first, _ := slices.BinarySearchFunc(w.outages, s, func(o, s Span) int { return cmp.Compare(o.To.Add(HealthyMin-1), s.From) })
	last := first
	for ; last < len(w.outages) && w.outages[last].From.Sub(s.To) < HealthyMin; last++ {
		s = Span{From: min(s.From, w.outages[last].From), To: max(s.To, w.outages[last].To)}
	}
	w.outages = slices.Replace(w.outages, first, last, s)
}

// Outages lists the times in which a partition took no writes or a group received nothing, by their start. An outage
// begins with its event's effect if the first stall follows within HealthyMin, and otherwise with that stall.
func (f *Faults) Outages() (all []Span) {
	for _, w := range f.Windows {
		all = append(all, w.outages...)
	}
	slices.SortStableFunc(all, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	for _, w := range f.Windows {
		if w.Event != nil && w.Event.Has(spec.MovesClients) {
			all = joinOutages(all, Span{w.From, w.To})
		}
	}
	return all
}

// joinOutages makes one outage of those that touch a failover, which is part of the recovery from them.
func joinOutages(all []Span, failover Span) (joined []Span) {
	first := -1
	for _, o := range all {
		touches := o.From <= failover.To && o.To >= failover.From
		if touches && first >= 0 {
			joined[first].To = max(joined[first].To, o.To)
			continue
		}
		if touches {
			first = len(joined)
		}
		joined = append(joined, o)
	}
	return joined
}

// LongestOutage is the outage that sets the recovery time; the zero Span without one.
func (f *Faults) LongestOutage() (longest Span) {
	for _, o := range f.Outages() {
		if o.Length() > longest.Length() {
			longest = o
		}
	}
	return longest
}
