package hunt

import (
	"cmp"
	"maps"
	"slices"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/shrink"
)

// Report sums up trials. Its content does not depend on their order, and its size not on their number.
type Report struct {
	Runs         int // without the reducing ones
	ReducingRuns int
	// Checked counts the runs with faults that the checkers saw in full, or that failed.
	Checked int
	// Undecided counts the other runs, by their first reason.
	Undecided map[reports.ReasonKind]int

	states   map[string]bool
	failures map[shrink.Signature]*tally
	outages  [sides][]*Trial // within the tolerance of the longest, and none both larger and shorter than another
}

// tally is what is known of one signature.
type tally struct {
	isFinding bool
	runs      int
	smallest  *Trial
}

// Finding is one distinct way in which the scenario fails, with the smallest schedule that shows it.
type Finding struct {
	shrink.Failure
	// Also lists the other findings that have the same smallest schedule.
	Also     []shrink.Failure `json:"also,omitempty"`
	Runs     int              `json:"runs"`   // that failed in this way
	Faults   int              `json:"faults"` // in Scenario
	Scenario string           `json:"-"`
}

// WorstOutage is the smallest schedule whose outage is within 5 % of the longest.
type WorstOutage struct {
	Outage
	Faults   int    `json:"faults"`
	Scenario string `json:"-"`
}

// NewReport returns a report of no trials.
func NewReport() *Report {
	return &Report{Undecided: map[reports.ReasonKind]int{}, states: map[string]bool{}, failures: map[shrink.Signature]*tally{}}
}

// Add takes a trial into account, and returns its findings that are new to the report.
func (r *Report) Add(t Trial) (news []shrink.Failure) {
	switch {
	case t.Reducing:
		r.ReducingRuns++
	case t.Undecided != "":
		r.Runs++
		r.Undecided[t.Undecided]++
	default:
		r.Runs++
		r.Checked += min(1, t.Faults)
	}
	for _, m := range t.States {
		r.states[m.State] = true
	}
	t.States = nil
	for i, f := range t.Failures {
		if _, repeated := f.Find(t.Failures[:i]); repeated {
			continue
		}
		known := cmp.Or(r.failures[f.Signature], &tally{smallest: &t})
		r.failures[f.Signature] = known
		if !t.Reducing {
			known.runs++
		}
		if compareSize(&t, known.smallest) < 0 {
			known.smallest = &t
		}
		if !known.isFinding && slices.Contains(t.Findings, f.Signature) {
			known.isFinding, news = true, append(news, f)
		}
	}
	for side := range sides {
		if t.Scenario != "" && t.Outages[side].Seconds > 0 && !t.Idle && t.Undecided == "" {
			r.addOutage(side, &t)
		}
	}
	return news
}

// compareSize orders trials by their faults, then by their text, which is shorter if its times are round.
func compareSize(a, b *Trial) int {
	return cmp.Or(cmp.Compare(a.Faults, b.Faults), cmp.Compare(len(a.Scenario), len(b.Scenario)), cmp.Compare(a.Scenario, b.Scenario))
}

func (r *Report) addOutage(side Side, t *Trial) {
	seconds := func(t *Trial) float64 { return t.Outages[side].Seconds }
	all := append(r.outages[side], t)
	slices.SortFunc(all, func(a, b *Trial) int { return cmp.Or(cmp.Compare(seconds(b), seconds(a)), compareSize(a, b)) })
	kept := all[:1]
	for _, other := range all[1:] {
		if seconds(other) >= seconds(all[0])*outageTolerance && compareSize(other, kept[len(kept)-1]) < 0 {
			kept = append(kept, other)
		}
	}
	r.outages[side] = kept
}

// States counts the distinct states that the runs reached.
func (r *Report) States() int { return len(r.states) }

// Findings lists the findings: those of a single fault first, then those about safety before missed thresholds, and then by size.
func (r *Report) Findings() (list []Finding) {
	rank := func(s shrink.Signature) int {
		rank := 0
		if r.failures[s].smallest.Faults > 1 {
			rank = 2
		}
		if s.Reason == reports.ThresholdMissed {
			rank++
		}
		return rank
	}
	signatures := slices.SortedFunc(maps.Keys(r.failures), func(a, b shrink.Signature) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(r.failures[a].smallest.Faults, r.failures[b].smallest.Faults),
			cmp.Compare(a.Reason, b.Reason), cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Cause, b.Cause))
	})
	for _, signature := range signatures {
		known := r.failures[signature]
		if !known.isFinding {
			continue
		}
		t := known.smallest
		failure, _ := signature.Find(t.Failures)
		if i := slices.IndexFunc(list, func(f Finding) bool { return f.Scenario == t.Scenario }); i >= 0 {
			list[i].Also = append(list[i].Also, failure)
			continue
		}
		list = append(list, Finding{Failure: failure, Runs: max(1, known.runs), Faults: t.Faults, Scenario: t.Scenario})
	}
	return list
}

// WorstOutage returns nil if no run had an outage of that side.
func (r *Report) WorstOutage(side Side) *WorstOutage {
	candidates := r.outages[side]
	if len(candidates) == 0 {
		return nil
	}
	t := candidates[len(candidates)-1]
	return &WorstOutage{Outage: t.Outages[side], Faults: t.Faults, Scenario: t.Scenario}
}
