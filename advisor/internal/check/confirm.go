package check

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/confirm"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/internal/lists"
	"github.com/windtunnel/windtunnel/internal/plural"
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
	if isolated, err := c.bench.Lab.Extend(c.base, others); err == nil { // or else the other cures need this one
		risk.Weak = isolated
	}
	risk.IsOfClient = slices.ContainsFunc(f.Paths, func(path string) bool {
		_, isOfClient := setting.ClientAt(c.base.Scenario, c.base.Scenario.ParseAddress(path))
		return isOfClient
	})
	return risk
}

// confirmations is a part of the summary, or nothing.
func (r *Report) confirmations() (parts []string) {
	count := func(is func(*confirm.Confirmation) bool) int {
		return len(lists.Filter(r.Findings, func(f Finding) bool { return f.Kafka != nil && is(f.Kafka) }))
	}
	if all := count(func(*confirm.Confirmation) bool { return true }); all > 0 {
		confirmed := count(func(k *confirm.Confirmation) bool { return k.Status == confirm.Confirmed })
		parts = append(parts, fmt.Sprintf("%d of %s confirmed on Apache Kafka", confirmed, plural.Of(all, "risk")))
	}
	if failed := count(func(k *confirm.Confirmation) bool { return k.CureStatus == confirm.NotReproduced }); failed > 0 {
		parts = append(parts, plural.Of(failed, "cure")+" failed there")
	}
	return parts
}
