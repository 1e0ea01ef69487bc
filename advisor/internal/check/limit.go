package check

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/advice"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// The limit of work counts simulated events, so that a report is the same on every machine. The steps of a check share the limit:
// a step that matters less leaves a reserve for the later steps. A reserve is counted in rounds, and a round is one seed of all drills.

const (
	// If a round takes more than costlyEvents, or than the limit divided by roundsMin, the first risk ends the further seeds of all drills.
	costlyEvents = 700_000
	roundsMin    = 8
	// roundsForPatch test the cluster with the patch alone. roundsForSafeguards also test all safeguards together.
	roundsForPatch      = 1
	roundsForSafeguards = 2
	// roundsForWeaknesses also tell which of the safeguards are needed, and verify those.
	roundsForWeaknesses = 4
	// runEventsMax ends a single run. Each drill of the largest sample that fits the limit takes a small part of it.
	runEventsMax = 1_500_000
)

func (c *Check) startLimit() {
	if c.reserve(0); c.options.EventsMax > 0 {
		c.bench.Lab.EventsMax = runEventsMax
	}
}

// limitCures starts the limit of a check whose table had none. It leaves enough to test all safeguards together.
func (c *Check) limitCures() {
	if c.options.CureEventsMax > 0 {
		c.options.EventsMax = c.bench.Lab.Work() + max(c.options.CureEventsMax, (roundsForWeaknesses+1)*c.roundEvents)
		c.reserve(0)
	}
}

func (c *Check) isCostly() bool {
	return c.roundEvents > costlyEvents || c.options.EventsMax > 0 && c.roundEvents > c.options.EventsMax/roundsMin
}

// reserve keeps the runs from now on so many rounds below the limit.
func (c *Check) reserve(rounds uint64) {
	if limit := c.options.EventsMax; limit > 0 {
		c.bench.EventsMax = limit - min(rounds*c.roundEvents, limit-1) // 0 would be no limit
	}
}

// reserveForKnownRisks prefers the cures of the risks that are known to a search for further risks.
func (c *Check) reserveForKnownRisks() {
	if c.Report.has(AtRisk) {
		c.reserve(roundsForWeaknesses)
	}
}

// reportLimit says once that the limit has cut off some run.
func (c *Check) reportLimit() {
	r := &c.Report
	if c.bench.Refusals == 0 || r.ReachedLimit {
		return
	}
	r.ReachedLimit = true
	r.uncovered = append(r.uncovered, "the runs past the limit of work, which --all lifts")
	c.note("The check reached its limit of work, and left out some runs. To go on, add --all.")
}

// reportTogether adds the findings of a whole plan, if the limit has left no runs to tell which of its treatments are needed.
// It adds none unless the plan has run in every drill and does no harm.
func (c *Check) reportTogether(plan advice.Plan) {
	if slices.ContainsFunc(c.run(plan.Variant, c.allCases()), (*probe.Outcome).WasCutOff) {
		return
	}
	cure := &advice.Cure{Plan: plan, Review: c.advisor.Guard.Review(plan, nil, nil), HasMargin: true}
	if cure.Harm != "" || cure.Unfinished {
		return
	}
	var removed []*probe.Outcome
	for _, o := range lists.Filter(c.outcomes, (*probe.Outcome).AtRisk) {
		removed = append(removed, c.curable(o, plan.Variant))
	}
	causes := c.likelyCauses(plan.ByCause(), removed)
	if len(causes) == 0 {
		return
	}
	const result = "With all cures together, one seed no longer shows the problems. To test each cure by itself, add --all."
	c.cured = plan.Variant
	for _, cause := range causes {
		c.reportTreatment(c.riskOf(cause.symptom, cause.drills), cure, cause.Treatment, cause.drills, result)
	}
	for _, t := range plan.ByCause() {
		if !c.Report.hasRule(t.Rule) {
			f := Finding{Severity: Risk, Effect: "The other cures were tested only together with this change.", isUnfinished: true}
			c.reportTreatment(f, cure, t, causes[0].drills[:1], result)
		}
	}
}

// reportUntested names the weak settings that usually cause the symptoms of some outcomes, and then the symptoms without such a cause.
func (c *Check) reportUntested(plan advice.Plan, outcomes []*probe.Outcome, why string) {
	untested := lists.Filter(plan.ByCause(), func(t advice.Treatment) bool { return !c.Report.hasRule(t.Rule) })
	var explained []probe.SymptomKind
	for _, cause := range c.likelyCauses(untested, outcomes) {
		f := c.riskOf(cause.symptom, cause.drills)
		f.Rule, f.Paths, f.Places, f.isUnfinished = cause.Rule, pathsOf(cause.Settings), c.sitesOf(cause.Rule, cause.Settings), true
		f.Weakness = (&advice.Cure{Plan: plan}).Weakness(cause.Treatment) + c.requiredReplicas(cause.Settings) +
			" This cure is likely, and was not tested: " + cause.Text() + " " + why
		c.addFinding(f, cause.drills)
		explained = append(explained, cause.symptom.Kind)
	}
	first := len(c.Report.Findings)
	c.reportUncured(lists.Filter(outcomes, func(o *probe.Outcome) bool {
		worst, _ := gravest([]*probe.Outcome{o})
		return !slices.Contains(explained, worst.Kind)
	}), why)
	for i := first; i < len(c.Report.Findings); i++ {
		c.Report.Findings[i].isUnfinished = true
	}
}

// nameWeakSettings names each weak setting that has no finding, because the limit may have cut off the run that would show its risk.
func (c *Check) nameWeakSettings() {
	if !c.Report.ReachedLimit {
		return
	}
	for _, t := range c.advisor.Safeguards(c.base, true).ByCause() {
		if first := t.Settings[0]; !c.Report.hasRule(t.Rule) && c.PlaceOf(first.Path).File != "" {
			text := fmt.Sprintf("whether %s needs this change: %s", c.PlaceOf(first.Path).Location(), strings.TrimSuffix(t.Text(), "."))
			c.Report.uncovered = lists.AppendNew(c.Report.uncovered, text)
			c.note("The limit of work left open %s.", text)
		}
	}
}
