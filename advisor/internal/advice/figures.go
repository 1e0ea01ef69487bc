package advice

import (
	"fmt"
	"math"
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/reports"
)

// Figure is the worst value that the runs without a change and with it had.
type Figure struct {
	Name   string       `json:"name"`
	Unit   reports.Unit `json:"unit"`
	Before float64      `json:"before"`
	After  float64      `json:"after"`
}

// general is a figure that is shown whenever a change moves it by a quarter, and by at least least.
type general struct {
	name   string
	unit   reports.Unit
	metric string // that stands for it among the thresholds
	least  float64
	of     func(*probe.Outcome) float64
}

func counting(name, metric string, least float64, of func(*reports.Result) int64) general {
	return general{name, reports.UnitCount, metric, least, func(o *probe.Outcome) float64 { return float64(of(o.Trial.Result)) }}
}

var drillFigures = []general{
	counting("lost records", "lost_records", 1, func(r *reports.Result) int64 { return r.Records.Lost }),
	counting("failed sends", "produce_errors", 1, func(r *reports.Result) int64 { return r.ProduceErrors }),
	counting("skipped or unread records", "", 1, func(r *reports.Result) (records int64) {
		for _, g := range r.Groups {
			if g.Account != nil {
				records += g.Account.Skipped + g.Account.Unread
			}
		}
		return records
	}),
	counting("duplicates", "broker_duplicates", 1, func(r *reports.Result) int64 { return r.Records.Duplicated }),
	counting("reordered records", "reordered_records", 1, func(r *reports.Result) int64 { return r.Records.Reordered }),
	{"longest stall of writes", reports.UnitSeconds, "produce_unavailability", 2, func(o *probe.Outcome) float64 {
		return o.Figures.WritesStop
	}},
	{"longest stall of reads", reports.UnitSeconds, "fetch_unavailability", 2, func(o *probe.Outcome) float64 { return o.Figures.ReadsStop }},
}

var allFigures = append(slices.Clip(drillFigures),
	counting("redelivered records", "duplicate_ratio", 10, func(r *reports.Result) int64 { return r.Records.Redelivered }),
	counting("rebalances", "rebalances", 2, func(r *reports.Result) int64 { return int64(r.Rebalances) }),
	general{"longest delay of a delivery", reports.UnitSeconds, "", 1, func(o *probe.Outcome) float64 {
		if lab.Shortfall(o.Trial.Result, true) > 0 { // the records that never arrived have no delay to compare
			return math.NaN()
		}
		return o.Trial.Latency.E2E.Whole.Max / 1000
	}},
	general{"end-to-end p99 outside faults", reports.UnitSeconds, "e2e_latency", 0.05, func(o *probe.Outcome) float64 {
		if lab.Shortfall(o.Trial.Result, true) > 0 {
			return math.NaN()
		}
		return measuredSeconds(o.Trial.Latency.E2E.Outside.P99)
	}},
	general{"produce p99 outside faults", reports.UnitSeconds, "produce_latency", 0.002, func(o *probe.Outcome) float64 {
		return measuredSeconds(o.Trial.Latency.Produce.Outside.P99)
	}},
)

// measuredSeconds converts a percentile. It is 0 if the run had no such record, and then there is nothing to compare.
func measuredSeconds(millis float64) float64 {
	if millis == 0 {
		return math.NaN()
	}
	return millis / 1000
}

func (g general) worst(outcomes []*probe.Outcome) (value float64) {
	for _, o := range outcomes {
		if o.Figures != nil {
			value = max(value, g.of(o))
		}
	}
	return value
}

func (g general) compare(before, after []*probe.Outcome) Figure {
	return Figure{Name: g.name, Unit: g.unit, Before: g.worst(before), After: g.worst(after)}
}

func (g general) grew(before, after []*probe.Outcome) bool {
	f := g.compare(before, after)
	return f.After-f.Before >= g.least && f.After >= 1.25*f.Before && probe.WorstFigures(before) != nil
}

func (f Figure) text() string {
	return fmt.Sprintf("%s, %s instead of %s", f.Name, f.Unit.Text(f.After), f.Unit.Text(f.Before))
}

// paired selects the outcomes whose cases were run without the change too. More seeds would have a worse maximum by chance.
func paired(before, after []*probe.Outcome) []*probe.Outcome {
	return lists.Filter(after, func(o *probe.Outcome) bool {
		return slices.ContainsFunc(before, func(base *probe.Outcome) bool { return base.Case == o.Case })
	})
}

// ChangedFigures returns the general figures that differ, for better or worse, unless one of some thresholds stands for them.
func ChangedFigures(before, after []*probe.Outcome, shown []reports.Threshold) (list []Figure) {
	after = paired(before, after)
	for _, g := range allFigures {
		isShown := g.metric != "" && slices.ContainsFunc(shown, func(t reports.Threshold) bool { return t.Metric == g.metric })
		if !isShown && (g.grew(before, after) || g.grew(after, before)) {
			list = append(list, g.compare(before, after))
		}
	}
	return list
}

func worseFigures(before, after []*probe.Outcome) (sentences []string) {
	for _, g := range allFigures {
		if g.grew(before, after) {
			sentences = append(sentences, "Worse in this scenario's worst run: "+g.compare(before, after).text()+".")
		}
	}
	return sentences
}

// worseInDrills has a sentence for each figure, with the drill in which it grows most. The base gets further seeds there,
// so that an unlucky seed is not blamed on the plan.
func (g *Guard) worseInDrills(plan Plan, before, after []*probe.Outcome) (sentences []string) {
	const seedsMin = 3
	for _, figure := range drillFigures {
		var most Figure
		var titles []string
		for _, d := range g.Drills {
			was, is := probe.OfDrill(before, d), probe.OfDrill(after, d)
			if figure.grew(was, is) {
				controls, _ := g.run(plan.Base, probe.Seeds{First: g.Seeds.First, Count: seedsMin}.Of(d))
				was = append(was, controls...)
			}
			switch f := figure.compare(was, is); {
			case !figure.grew(was, is):
			case f.After-f.Before > most.After-most.Before:
				most, titles = f, slices.Insert(titles, 0, d.Title)
			default:
				titles = append(titles, d.Title)
			}
		}
		if len(titles) == 1 {
			sentences = append(sentences, fmt.Sprintf("The change makes the drill %q worse: %s.", titles[0], most.text()))
		} else if len(titles) > 1 {
			sentences = append(sentences, fmt.Sprintf("The change makes %d drills worse, above all %q: %s.",
				len(titles), titles[0], most.text()))
		}
	}
	return sentences
}
