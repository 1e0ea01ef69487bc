package check

import (
	"fmt"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/confirm"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// simulatedKafka stands in for Apache Kafka, and notes the settings of each run. It can hide a loss.
type simulatedKafka struct {
	hidesLoss bool
	ran       []string
}

func (*simulatedKafka) Check(*spec.Scenario) error { return nil }

func (k *simulatedKafka) Run(s *spec.Scenario, _ string) (*reports.Result, error) {
	k.ran = append(k.ran, fmt.Sprint(s.Topics[0].ReplicationFactor, " ", s.Workload.Producers[0].Settings.Acks))
	if k.hidesLoss {
		return &reports.Result{Verdict: reports.Pass, VirtualSeconds: 60, FaultsInjected: 1}, nil
	}
	return must(runner.Run(s, runner.Options{Seed: uint64(s.Seed)})).Result, nil
}

// Goal: each of two weaknesses with one symptom runs without the other, and a risk that Kafka does not show still fails the check.
func TestConfirmRisks(t *testing.T) {
	c := findRisks(small(acksOne, "topics.orders.replication.factor=1"), optionsFor(1, "broker-replaced"))
	for kafka, want := range map[*simulatedKafka]string{{}: "2 of 2 risks confirmed", {hidesLoss: true}: "0 of 2 risks confirmed"} {
		c.ConfirmRisks(kafka)
		wantReport(t, c, reports.Fail, "replication-factor:orders", "acks:shop")
		got, ran := strings.Join(c.Report.confirmations(), ", "), strings.Join(kafka.ran, ", ")
		if got != want+" on Apache Kafka" || !strings.HasPrefix(ran, "1 all") || !strings.Contains(ran, "3 1") {
			t.Errorf("%s, after the runs %s", got, ran)
		}
		if hasCured := strings.Contains(ran, "3 all"); hasCured == kafka.hidesLoss {
			t.Errorf("the cure must run only for a confirmed risk: %s", ran)
		}
	}
	if c.riskToConfirm(&c.Report.Findings[0]).IsOfClient || !c.riskToConfirm(&c.Report.Findings[1]).IsOfClient {
		t.Error("another library can stand in for a topic's risk, and not for a producer's")
	}
}

// Goal: the run without a cure leaves out another cure that would stop the writes by itself, and so fake the symptom.
func TestWeakClusterKeepsItsSpareReplica(t *testing.T) {
	const factor, minISR = "topics.orders.replication.factor", "topics.orders.config.min.insync.replicas"
	c := must(New(small(factor+"=2", minISR+"=1"), optionsFor(1, "broker-crash")))
	cure := &Cure{}
	cure.Changes = []reports.Change{{Path: factor, Value: "3"}}
	c.cured = must(c.bench.Lab.Extend(c.base, append(cure.Changes, reports.Change{Path: minISR, Value: "2"})))
	if risk := c.riskToConfirm(&Finding{Cure: cure}); risk.Weak != c.base || risk.Cured != c.cured {
		t.Error(risk.Weak.Changes)
	}
}

// Goal: nothing runs on Kafka without a risk that a drill shows, and the report says so.
func TestNothingToConfirm(t *testing.T) {
	c, kafka := findRisks(small(), optionsFor(1, "broker-replaced")), new(simulatedKafka)
	if c.ConfirmRisks(kafka); !strings.Contains(strings.Join(c.Report.uncovered, " "), "no risk to confirm") {
		t.Error(c.Report.uncovered)
	}
	c.Report.uncovered, c.Report.Findings = nil, []Finding{{Drills: []string{"rebuild"}}, {Drills: []string{"broker-replaced"}}}
	c.ConfirmRisks(kafka)
	for i, want := range []string{"test capacity with a load test", "no drill has shown this weakness"} {
		if got := c.Report.Findings[i].Kafka; got.Status != confirm.NotRunnable || !strings.Contains(got.Text, want) {
			t.Errorf("got %+v, want %q", got, want)
		}
	}
	if len(kafka.ran)+len(c.Report.uncovered) > 0 {
		t.Error(kafka.ran, c.Report.uncovered)
	}
}

// Goal: the summary counts neither a guess nor a failed cure as a success, and the first screen says what a running cluster needs.
func TestTextsOfConfirmations(t *testing.T) {
	on := func(status, cure confirm.Status) *confirm.Confirmation {
		return &confirm.Confirmation{Status: status, CureStatus: cure, Text: "Seen."}
	}
	cure := &Cure{cautions: " Slower."}
	cure.Steps = []string{"Reassign."}
	r := &Report{Findings: []Finding{
		{Kafka: on(confirm.Confirmed, confirm.Confirmed), Cure: cure},
		{Kafka: on(confirm.Confirmed, confirm.NotReproduced), Cure: &Cure{Instructions: cure.Instructions}},
		{Kafka: on(confirm.Confirmed, ""), DependsOn: []string{"zones"}},
		{Kafka: on(confirm.NotReproduced, ""), DependsOn: []string{"zones"}},
		{},
	}}
	const want = "2 of 4 risks confirmed on Apache Kafka, 1 more only under an assumption, 1 cure failed there"
	if got := strings.Join(r.confirmations(), ", "); got != want {
		t.Error(got)
	}
	if got := r.Findings[0].onKafka(); !strings.Contains(got, "Reassign.") || !strings.Contains(got, "side effects") {
		t.Error(got)
	}
	for i, isConditional := range map[int]bool{1: false, 2: true, 3: false} {
		f := r.Findings[i]
		f.Kafka.Assume(f.DependsOn)
		if got := f.onKafka(); strings.HasPrefix(got, "Only if the assumed zones") != isConditional || !strings.HasSuffix(got, "Seen.") {
			t.Error(got)
		}
	}
	if got := new(Report).confirmations(); got != nil {
		t.Error(got)
	}
}
