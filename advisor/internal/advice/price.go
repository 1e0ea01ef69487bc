package advice

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// This file has the harm in a drill that does not keep a change from the user.

// isHopeless reports whether a drill destroys the cluster's records as it is, and with every safeguard that needs no further machine.
// What else goes wrong in such a drill is no reason against a cure.
func (g *Guard) isHopeless(plan Plan, before []*probe.Outcome, after *probe.Outcome) bool {
	if len(plan.Treatments) == 0 || worst(after).Lost == 0 || worst(probe.OfDrill(before, after.Drill)...).Lost == 0 {
		return false
	}
	a := &Advisor{Bench: g.Bench, Files: &setting.Files{Source: plan.Variant.Scenario}, Guard: g}
	safest, ok := g.run(a.Safeguards(plan.Variant, false).Variant, []probe.Case{after.Case})
	return ok && worst(safest...).Lost > 0
}

// failedShareMax is the share of a drill's sends that may fail for a trade.
const failedShareMax = 0.05

// PriceOf returns a sentence for each drill in which a rejected cure does harm, if that harm is small: a few sends fail in a fault,
// which the application learns of. It returns nothing for any other cure.
func (g *Guard) PriceOf(c *Cure) (sentences []string) {
	if c.Harmed.Drill == nil || c.isMakeshift() {
		return nil
	}
	after, _ := g.run(c.Variant, g.Seeds.Of(g.Drills...))
	for _, o := range after {
		if review := g.compareWithBase(c.Plan, o); review.Harm == "" && !review.Unfinished {
			continue
		}
		rest := *o
		rest.Symptoms = slices.DeleteFunc(slices.Clone(o.Symptoms), func(s probe.Symptom) bool { return s.Kind == probe.FailedSends })
		if review := g.compareWithBase(c.Plan, &rest); review.Harm != "" || review.Unfinished || !failsFewSends(o) {
			return nil
		}
		sentences = append(sentences, fmt.Sprintf("In the drill %q, the producers fail to deliver %d of %s.",
			o.Drill.Title, o.Figures.Failed, plural.Of(o.Trial.Records.Offered, "record")))
	}
	c.Rollout = g.reviewRollout(c.Plan)
	return sentences
}

func failsFewSends(o *probe.Outcome) bool {
	return o.Drill.Kind != drill.Noise && float64(o.Figures.Failed) <= failedShareMax*float64(o.Trial.Records.Offered)
}
