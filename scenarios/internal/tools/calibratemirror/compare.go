package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/scenarios/internal/tools/runlog"
)

// tolerancePercent is how far Kafka's median may lie outside the simulated range, as a share of the range's nearer end.
const tolerancePercent = 20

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
	stored, err := runlog.Read[kafkaRun](runlog.Log(o.record))
	if err != nil {
		return err
	}
	var rows []row
	for _, s := range chosen {
		more, err := compare(ctx, s, runsOf(s, stored), o.seeds)
		if err != nil {
			return err
		}
		rows = append(rows, more...)
	}
	fmt.Print(table(rows, o.seeds))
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
	progress("simulating " + s.Name)
	simulated, err := simulate(ctx, s.Name, text, seeds)
	if err != nil {
		return nil, err
	}
	lost := row{setup: s.Name, figure: "lost"}
	again := row{setup: s.Name, figure: "read again"}
	for _, r := range runs {
		lost.kafka = append(lost.kafka, r.Lost)
		again.kafka = append(again.kafka, r.ReadAgain)
	}
	for _, c := range simulated {
		lost.simulated = append(lost.simulated, c.Lost)
		again.simulated = append(again.simulated, c.ReadAgain)
	}
	return []row{lost, again}, nil
}

func (r row) agreement() agreement {
	kafka := median(r.kafka)
	low := float64(slices.Min(r.simulated))
	high := float64(slices.Max(r.simulated))
	switch {
	case low <= kafka && kafka <= high:
		return inRange
	case low*(100-tolerancePercent) <= 100*kafka && 100*kafka <= high*(100+tolerancePercent):
		return inTolerance
	default:
		return missed
	}
}

func median(values []int64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return float64(sorted[(len(sorted)-1)/2]+sorted[len(sorted)/2]) / 2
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
			r.setup, r.figure, strings.Join(runs, ", "), median(r.kafka), slices.Min(r.simulated), slices.Max(r.simulated), r.agreement())
	}
	return text.String()
}
