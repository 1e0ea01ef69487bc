package check

import (
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/advice"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// withMaskedWeakness extends a cure whose changes of a producer remove failed sends by timing alone. With acks=all, for example,
// a retry often waits behind a blocked request until there is a new leader. The producer has as few retries as before, and
// fails sends in the next outage.
func (c *Check) withMaskedWeakness(cure *advice.Cure) *advice.Cure {
	failsSends := func(o *probe.Outcome) bool { return probe.HasKind(o.Symptoms, probe.FailedSends) }
	if !slices.ContainsFunc(cure.Treatments, changesProducer) {
		return cure
	}
	others := c.advisor.Apply(c.base, slices.DeleteFunc(slices.Clone(cure.Treatments), changesProducer)...)
	failing := lists.Filter(c.run(others.Variant, examples(lists.Filter(c.outcomes, failsSends))), failsSends)
	if len(failing) == 0 {
		return cure
	}
	masked, found := c.directTreatment(others, failing[0])
	if !found || changesSettingOf(cure.Plan, masked) {
		return cure
	}
	for _, o := range failing {
		own := *o
		own.Symptoms = lists.Filter(o.Symptoms, func(s probe.Symptom) bool { return s.Kind == probe.FailedSends })
		masked.Without = append(masked.Without, &own)
	}
	extended := &advice.Cure{Plan: c.advisor.Apply(c.base, append(slices.Clone(cure.Treatments), masked)...), HasMargin: cure.HasMargin}
	extended.After = c.run(extended.Variant, c.allCases())
	if extended.Review = c.advisor.Guard.Review(extended.Plan, c.outcomes, extended.After); extended.Harm != "" || extended.Unfinished {
		return cure
	}
	return extended
}

// directTreatment returns the change of a producer that the run blames for its failed sends, if that change removes them.
func (c *Check) directTreatment(plan advice.Plan, o *probe.Outcome) (_ advice.Treatment, found bool) {
	for _, t := range lists.Filter(c.advisor.Blamed(plan.Variant, o), changesProducer) {
		treated := c.run(c.advisor.Apply(plan.Variant, t).Variant, c.casesOf(o.Drill))
		if !probe.Shows(treated, probe.FailedSends) && !slices.ContainsFunc(treated, func(o *probe.Outcome) bool { return o.Trial == nil }) {
			return t, true
		}
	}
	return advice.Treatment{}, false
}

func changesProducer(t advice.Treatment) bool {
	return len(t.Settings) > 0 && t.Settings[0].Kind == string(spec.OfProducer)
}

func changesSettingOf(plan advice.Plan, t advice.Treatment) bool {
	return slices.ContainsFunc(plan.Treatments, func(own advice.Treatment) bool {
		return slices.ContainsFunc(own.Changes(), func(change reports.Change) bool { return t.Touches(change.Path) })
	})
}
