package mirror

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

type agreement string

const (
	inRange     agreement = "in range"
	inTolerance agreement = "within 20 %"
	missed      agreement = "**miss**"
)

// row compares one figure of one set-up. It has at least one value from each side.
type row struct {
	setup, figure    string
	kafka, simulated []int64
}

func compareAll(ctx context.Context, o *options, chosen []setup) error {
	stored, err := harness.Read[kafkaRun](harness.Log(o.record))
	if err != nil {
		return err
	}
	var rows []row
	for _, s := range chosen {
		more, err := compare(ctx, s, runsOf(s, stored), o.Seeds)
		if err != nil {
			return err
		}
		rows = append(rows, more...)
	}
	fmt.Print(table(rows, o.Seeds))
	if slices.ContainsFunc(rows, func(r row) bool { return r.agreement() == missed }) {
		return errors.New("a figure is out of tolerance; the table marks it as a miss")
	}
	return nil
}

func compare(ctx context.Context, s setup, runs []kafkaRun, seeds int) ([]row, error) {
	if len(runs) == 0 {
		return nil, fmt.Errorf("%s has no run on Kafka; add some with -runs 3 -setups %s", s.Name, s.Name)
	}
	text, err := scenarioOf(s, runs)
	if err != nil {
		return nil, err
	}
	scenario, err := spec.Load(text, s.Name+".yaml")
	if err != nil {
		return nil, err
	}
	lost := row{setup: s.Name, figure: "lost"}
	again := row{setup: s.Name, figure: "read again"}
	for _, r := range runs {
		lost.kafka = append(lost.kafka, r.Lost)
		again.kafka = append(again.kafka, r.ReadAgain)
	}
	harness.Progress("simulating " + s.Name)
	err = harness.Simulate(ctx, scenario, seeds, func(result *reports.Result) error {
		if len(result.Failovers) == 0 || len(result.Failovers[0].Groups) == 0 {
			return errors.New("the result has no failover of a group")
		}
		first := result.Failovers[0]
		lost.simulated = append(lost.simulated, first.RecoveryPointRecords)
		again.simulated = append(again.simulated, first.Groups[0].Redelivered)
		return nil
	})
	return []row{lost, again}, err
}

func (r row) agreement() agreement {
	c := harness.Compare(r.kafka, r.simulated)
	switch {
	case c.Distance() == 0:
		return inRange
	case c.WithinTolerance():
		return inTolerance
	default:
		return missed
	}
}

func table(rows []row, seeds int) string {
	var text strings.Builder
	fmt.Fprintf(&text, "| set-up | records | Kafka's runs | Kafka's median | simulator, %d seeds | result |\n", seeds)
	text.WriteString("|---|---|---|---|---|---|\n")
	for _, r := range rows {
		var runs []string
		for _, value := range r.kafka {
			runs = append(runs, strconv.FormatInt(value, 10))
		}
		fmt.Fprintf(&text, "| %s | %s | %s | %g | %d–%d | %s |\n",
			r.setup, r.figure, strings.Join(runs, ", "), harness.Median(r.kafka), slices.Min(r.simulated), slices.Max(r.simulated), r.agreement())
	}
	return text.String()
}
