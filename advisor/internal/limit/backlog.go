package limit

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// explainBacklog returns why a value is not sustained; "" if the search was interrupted.
func (s *search) explainBacklog(p *Point) string {
	v, err := s.vary(p.number)
	if err != nil {
		return ""
	}
	trial := p.trials[p.Seed-s.Options.Seed]
	if u := stateOf(v.Scenario, trial.Healthy()).Exhausted(); u != nil {
		return fmt.Sprintf("The workload alone saturates the %s of %s, without any fault.", u.Resource.Text(), u.Node)
	}
	c := s.causeOfLatency(v, trial)
	if c == nil {
		return ""
	}
	if !s.sustainedWithHint(lab.Job{Variant: v, Seed: p.Seed}, c) {
		return c.Text
	}
	settings := c.Setting.Name + "=" + c.Setting.Value
	for _, with := range c.With {
		settings += " and " + with.Name + "=" + with.Value
	}
	return c.Text + " The limit comes from " + settings + ": with that configuration changed, the same run sustained the load."
}

// causeOfLatency repeats a run without its faults, and with a threshold that its backlog misses. A run that passes explains no latency.
func (s *search) causeOfLatency(v *lab.Variant, trial *lab.Trial) *reports.Cause {
	metric, millis := "produce_latency", trial.Latency.Produce.Before.P99
	if e2e := trial.Latency.E2E.Before.P99; e2e > 2*millis {
		metric, millis = "e2e_latency", e2e
	}
	threshold := fmt.Sprintf("{ %s: p99<%dms }", metric, int(millis/2)+1)
	v, err := s.lab.Vary(v.Changes[0], reports.Change{Path: "expect.thresholds", Value: threshold})
	if err == nil {
		v, err = s.lab.Edit(v, func(healthy *spec.Scenario) {
			healthy.Timeline = nil
			healthy.FitExpectations()
		})
	}
	if err != nil {
		return nil
	}
	trials, done := s.lab.Run(lab.Job{Variant: v, Seed: trial.Seed})
	if !done || len(trials[0].Causes) == 0 {
		return nil
	}
	return &trials[0].Causes[0]
}

// sustainedWithHint reports whether a run passes and sustains its load with the settings that a cause points to.
func (s *search) sustainedWithHint(j lab.Job, c *reports.Cause) bool {
	if c.Setting == nil || len(c.Setting.Try) == 0 {
		return false
	}
	changes := slices.Clone(j.Changes)
	for _, hint := range append(slices.Clip(c.With), *c.Setting) {
		changes = append(changes, reports.Change{Path: hint.Path, Value: hint.Try[0]})
	}
	changed, err := s.lab.Vary(changes...)
	if err != nil {
		return false
	}
	trials, done := s.lab.Run(lab.Job{Variant: changed, Seed: j.Seed})
	return done && trials[0].Verdict == reports.Pass && trials[0].Objection == ""
}
