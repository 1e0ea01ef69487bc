package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/textlayout"
	"github.com/windtunnel/windtunnel/reports/document"
)

// Worlds sets a simulated run beside a real one of the same scenario: claims,
// the shape of the latency and what clients were told. Figures of time differ,
// since one machine stands for a cluster; shapes and claims should not.
func Worlds(simulated, real *Result, note string, color bool) string {
	d, world := newDocument(), cmp.Or(real.Against, "real")
	d.Add(document.Headline{Name: simulated.Scenario, Facts: []string{"simulated and " + world}})
	d.Say(document.Soft, note)
	table := &document.Table{Columns: []document.Column{
		{Min: worldsName, Max: worldsName}, {Head: "simulated", Min: worldsColumn, Max: worldsColumn}, {Head: world, Max: worldsColumn},
	}}
	row := func(name, left, right string) { table.Row(document.Cells(name, left, right)...) }
	row("verdict", string(simulated.Verdict), string(real.Verdict))
	for i := range simulated.Claims {
		title := simulated.Claims[i].title()
		row(title, claimWord(simulated, title), claimWord(real, title))
	}
	row("history", historyWord(simulated), historyWord(real))
	count := func(name string, of func(*Result) int64) {
		row(name, fmt.Sprint(of(simulated)), fmt.Sprint(of(real)))
	}
	count("records acknowledged", func(r *Result) int64 { return r.Records.Acked })
	count("records lost", func(r *Result) int64 { return r.Records.Lost })
	for _, kind := range shortfallKinds(simulated, real) {
		row("records "+Shortfall{Kind: kind}.word(), shortfallOf(simulated, kind), shortfallOf(real, kind))
	}
	count("stored twice", func(r *Result) int64 { return r.Records.Duplicated })
	count("reordered", func(r *Result) int64 { return r.Records.Reordered })
	count("delivered again", func(r *Result) int64 { return r.Records.Redelivered })
	count("errors shown", func(r *Result) int64 { return r.ProduceErrors })
	count("rebalances", func(r *Result) int64 { return int64(r.Rebalances) })
	count("faults injected", func(r *Result) int64 { return int64(r.FaultsInjected) })
	row("latency", "p50 / p99 / max", "p50 / p99 / max")
	for _, p := range []struct {
		name string
		of   func(*Result) Quantiles
	}{
		{"produce before", func(r *Result) Quantiles { return r.Latency.Produce.Before }},
		{"produce during", func(r *Result) Quantiles { return r.Latency.Produce.During }},
		{"produce after", func(r *Result) Quantiles { return r.Latency.Produce.After }},
		{"end to end whole", func(r *Result) Quantiles { return r.Latency.E2E.Whole }},
	} {
		row(p.name+", ms", shape(p.of(simulated)), shape(p.of(real)))
	}
	row("longest stall of writes", worstGap(simulated), worstGap(real))
	row("recovery time (RTO)", simulated.eventually(simulated.RTOSeconds), real.eventually(real.RTOSeconds))
	row("under-replicated, longest", underReplicated(simulated), underReplicated(real))
	for i := range simulated.Thresholds {
		x := &simulated.Thresholds[i]
		row(x.Name+" ("+x.Phase+")", thresholdWord(simulated, x), thresholdWord(real, x))
	}
	d.Add(table)
	simulated.addTroubles(&d.Section, "simulated")
	real.addTroubles(&d.Section, world)
	return d.Text(color)
}

// worldsName and worldsColumn share the width of a terminal.
const (
	worldsName   = 26
	worldsColumn = 25
	worldsErrors = 6
)

func historyWord(r *Result) string {
	if r.Linearizability == nil {
		return markNotChecked.word
	}
	if r.Linearizability.Status == CheckViolated {
		return "not linearizable"
	}
	return strings.ReplaceAll(string(r.Linearizability.Status), "_", " ")
}

func claimWord(r *Result, title string) string {
	for _, c := range r.Claims {
		switch {
		case c.title() != title:
		case c.Unchecked:
			return markNotChecked.word
		case c.Observed != "":
			return r.claimMark(&c).word
		case !c.Made:
			return "does not apply"
		case c.Held:
			return "passed"
		default:
			return "VIOLATED"
		}
	}
	return markNotChecked.word
}

// thresholdWord says what a run has measured for a threshold, and how that compares with the limit.
func thresholdWord(r *Result, of *Threshold) string {
	for _, x := range r.Thresholds {
		switch {
		case x.Name != of.Name || x.Phase != of.Phase:
		case x.Undecided:
			return "undecided: " + x.measuredText()
		case x.Held:
			return "passed: " + x.measuredText()
		default:
			return "MISSED: " + x.measuredText()
		}
	}
	return "not checked"
}

// shortfallKinds lists the shortfalls of either run, without those that always have a row.
func shortfallKinds(runs ...*Result) (kinds []ShortfallKind) {
	for _, r := range runs {
		for _, s := range r.Shortfalls {
			if s.Kind != ShortfallLost && !slices.Contains(kinds, s.Kind) {
				kinds = append(kinds, s.Kind)
			}
		}
	}
	return kinds
}

func shortfallOf(r *Result, kind ShortfallKind) string {
	for _, s := range r.Shortfalls {
		if s.Kind == kind {
			return fmt.Sprintf("%d of %d", s.Records, s.Of)
		}
	}
	return "0"
}

func shape(q Quantiles) string {
	if q.Count == 0 {
		return "–"
	}
	return fmt.Sprintf("%s / %s / %s", compact(q.P50), compact(q.P99), compact(q.Max))
}

// compact writes milliseconds with three digits.
func compact(ms float64) string {
	switch {
	case ms >= 100:
		return fmt.Sprintf("%.0f", ms)
	case ms >= 10:
		return fmt.Sprintf("%.1f", ms)
	}
	return fmt.Sprintf("%.2f", ms)
}

func worstGap(r *Result) string {
	u, ok := r.worst()
	if !ok {
		return "–"
	}
	if !fitsWorldsColumn(u.partition) {
		return secondsText(u.length) // addTroubles names the partition
	}
	return secondsText(u.length) + " " + u.partition
}

func fitsWorldsColumn(name string) bool { return textlayout.Width(name) <= worldsColumn }

func underReplicated(r *Result) string {
	for _, s := range r.Stalls {
		if s.What == StallUnderReplicated {
			return secondsText(s.LongestSeconds) + " until " + clockText(s.FromSeconds+s.LongestSeconds)
		}
	}
	return "–"
}

// addTroubles lists why a run did not pass, its findings, and the most frequent errors of its clients.
func (r *Result) addTroubles(parent *document.Section, world string) {
	say := func(tone document.Tone, texts ...string) {
		for _, text := range texts {
			parent.Open(document.Section{Hang: 2}).Say(tone, world+": "+text)
		}
	}
	if u, ok := r.worst(); ok && !fitsWorldsColumn(u.partition) {
		say(document.Soft, "the longest stall of writes was in "+u.partition)
	}
	say(document.Plain, r.PlainReasons()[:min(len(r.Reasons), worldsErrors)]...)
	say(document.Unsure, slices.Concat(r.Warnings, notChecked(r.NotChecked))...)
	for _, a := range r.Anomalies[:min(len(r.Anomalies), worldsErrors)] {
		say(document.Plain, a.Text)
	}
	for _, text := range r.frequentErrors(worldsErrors) {
		say(document.Plain, fmt.Sprintf("%d times %s", r.ClientErrors[text], text))
	}
}
