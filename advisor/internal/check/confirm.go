package check

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/advice"
	"github.com/windtunnel/windtunnel/advisor/internal/confirm"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// ConfirmRisks follows AcceptRisks. It runs the drill behind each risk on Apache Kafka, and changes no verdict.
func (c *Check) ConfirmRisks(kafka confirm.Kafka) {
	bench := probe.NewBench(lab.New(c.options.Lab)) // its runs do not count against the limit of work
	bench.Expect, bench.MaxStall = c.bench.Expect, c.bench.MaxStall
	confirmer := &confirm.Confirmer{Bench: bench, Kafka: kafka}
	for i := range c.Report.Findings {
		f := &c.Report.Findings[i]
		switch risk := c.riskToConfirm(f); {
		case bench.Lab.Stopped():
			f.Kafka = confirm.Refusal(probe.Interrupted)
		case len(risk.Cases) == 0:
			f.Kafka = confirm.Refusal("this machine has neither your load nor your hardware; test capacity with a load test")
		case f.symptom.Kind == "":
			f.Kafka = confirm.Refusal("no drill has shown this weakness by itself; cure the other risks, and check again")
		default:
			f.Kafka = confirmer.Confirm(risk)
			f.Kafka.Assume(f.DependsOn)
		}
	}
	if len(c.Report.Findings) == 0 {
		c.Report.uncovered = append(c.Report.uncovered, "the drills on Apache Kafka, because there is no risk to confirm")
		c.note("Nothing has run on Apache Kafka, because there is no risk to confirm.")
	}
}

// riskToConfirm prefers a cluster with every cure but the finding's own, so that no other weakness can cause the symptom.
func (c *Check) riskToConfirm(f *Finding) confirm.Risk {
	risk := confirm.Risk{Symptom: f.symptom, Weak: c.cured, IsOfClient: true}
	for _, name := range f.Drills {
		for _, d := range c.options.Drills {
			if d.Name == name {
				risk.Cases = append(risk.Cases, c.casesOf(d)...)
			}
		}
	}
	if f.Cure == nil {
		return risk
	}
	others := lists.Without(c.cured.Changes[len(c.base.Changes):], f.Cure.Changes)
	risk.Weak, risk.Cured = c.base, c.cured
	isolated, err := c.bench.Lab.Extend(c.base, others)
	if err == nil && advice.LostSpare(c.base.Scenario, isolated.Scenario, c.cured.Scenario) == "" { // or else the other cures need this one
		risk.Weak = isolated
	}
	risk.IsOfClient = slices.ContainsFunc(f.Paths, func(path string) bool {
		_, isOfClient := setting.ClientAt(c.base.Scenario, c.base.Scenario.ParseAddress(path))
		return isOfClient
	})
	return risk
}

// onKafka is the first screen's text of a confirmation. The cured cluster is built new, so the text adds what a running cluster needs.
func (f *Finding) onKafka() string {
	sentences := []string{f.Kafka.Details()}
	if f.Kafka.CureStatus == confirm.Confirmed && len(f.Cure.Steps) > 0 {
		sentences = append(append(sentences, "On a running cluster, the cure needs more than the edit."), f.Cure.Steps...)
	}
	if f.Cure != nil && f.Cure.cautions != "" {
		sentences = append(sentences, "In the simulation, the cures have side effects, which --details lists.")
	}
	return strings.Join(sentences, " ")
}

// confirmations is a part of the summary, or nothing. A risk that rests on an assumption never counts as confirmed.
func (r *Report) confirmations() (parts []string) {
	var all, confirmed, assumed, failedCures int
	for _, f := range lists.Filter(r.Findings, func(f Finding) bool { return f.Kafka != nil }) {
		all++
		switch {
		case f.Kafka.Status != confirm.Confirmed:
		case len(f.DependsOn) > 0:
			assumed++
		default:
			confirmed++
		}
		if f.Kafka.CureStatus == confirm.NotReproduced {
			failedCures++
		}
	}
	if all > 0 {
		parts = append(parts, fmt.Sprintf("%d of %s confirmed on Apache Kafka", confirmed, plural.Of(all, "risk")))
	}
	if assumed > 0 {
		parts = append(parts, fmt.Sprintf("%d more only under an assumption", assumed))
	}
	if failedCures > 0 {
		parts = append(parts, plural.Of(failedCures, "cure")+" failed there")
	}
	return parts
}
