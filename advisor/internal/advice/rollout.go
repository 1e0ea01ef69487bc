package advice

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

// A rolling deploy runs a client's old and new settings side by side. Each can work alone, and yet refuse the other, as two assignors do.

// The new processes start while the old ones run, and go on alone in the end.
const (
	rolloutBegins   = 5 * time.Second
	rolloutEnds     = 20 * time.Second
	rolloutDuration = 30 * time.Second
	nextSuffix      = "-next"
)

// reviewRollout returns a sentence if a plan's change of clients has a trouble in a rolling deploy that neither side has alone.
func (g *Guard) reviewRollout(plan Plan) string {
	changesClient := slices.ContainsFunc(plan.Changes(), func(c reports.Change) bool {
		at := plan.addressOf(c.Path)
		return at.Kind == spec.OfConsumer || at.Kind == spec.OfProducer
	})
	if !changesClient || len(g.Drills) == 0 {
		return ""
	}
	before, after := plan.Base.Scenario, plan.Variant.Scenario
	troubles := g.troublesOf(rollout(before, after))
	for _, alone := range []*spec.Scenario{before, after} {
		if len(troubles) > 0 {
			troubles = lists.Without(troubles, g.troublesOf(rollout(alone, alone)))
		}
	}
	if len(troubles) == 0 {
		return ""
	}
	return "This change cannot be rolled out. While old and new processes run together, " + troubles[0] +
		". Stop all old processes before you start a new one."
}

// rollout returns the cluster of after, in which each client of before gives way to that of after.
func rollout(before, after *spec.Scenario) *spec.Scenario {
	old, s := drill.InProduction(drill.Light(before)), drill.Thinned(drill.InProduction(drill.Light(after)))
	s.Duration = rolloutDuration
	w := &s.Workload
	for i, next := range w.Producers {
		if was := old.Workload.ProducerAt(spec.OfProducer.Named(next.Name).At("")); was != nil && was.Settings.TransactionalID == "" {
			w.Producers[i].Config, w.Producers[i].For = was.Config, rolloutEnds
			next.Name, next.StartAt, next.Established = next.Name+nextSuffix, rolloutBegins, false
			w.Producers = append(w.Producers, next)
		}
	}
	for i, next := range w.Consumers {
		if was := old.Workload.ConsumerAt(spec.OfConsumer.Named(next.Name).At("")); was != nil {
			w.Consumers[i].Config, w.Consumers[i].StopAt = was.Config, rolloutEnds
			if !next.Share { // so that the run names the error of a member that cannot join
				next.OnError = "exit"
			}
			next.Name, next.StartAt = next.Name+nextSuffix, rolloutBegins
			w.Consumers = append(w.Consumers, next)
		}
	}
	return s
}

// troublesOf returns a clause for each thing that goes wrong in a deploy.
func (g *Guard) troublesOf(s *spec.Scenario) (troubles []string) {
	s.Seed, s.Settle = spec.Seed(g.Seeds.First), probe.ShortSettle
	v, err := g.Bench.Lab.Of(s)
	if refusal, isRefused := errors.AsType[*yamltree.Error](err); isRefused {
		return []string{"they do not fit together: " + refusal.Message}
	} else if err != nil {
		return []string{err.Error()}
	}
	t := g.Bench.Lab.RunScenario(v.Scenario)
	if t == nil { // the user has ended the search
		return nil
	}
	for _, halt := range t.Halts {
		troubles = append(troubles, "a client stops: "+strings.TrimSuffix(halt.Why, "."))
	}
	if lab.Shortfall(t.Result, false) > 0 {
		troubles = append(troubles, "some records fail or are skipped")
	}
	return troubles
}
