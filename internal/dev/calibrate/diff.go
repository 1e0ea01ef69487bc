package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// difference is one real run beside the simulations of its scenario.
type difference struct {
	library   string
	real      kafkaRun
	simulated []figures
	orders    [][]string // of each seed
}

// diffClients prints how each stored run of the scenarios differs from its simulations. It fails on a false PASS.
func diffClients(ctx context.Context, o *options, subjects []subject) error {
	stored, err := readRuns(o.dir)
	if err != nil {
		return err
	}
	total := agreement{orders: map[string]int{}}
	for _, s := range subjects {
		for _, run := range s.among(stored) {
			d := difference{library: s.Libraries()[0].Family.String(), real: run}
			if err := d.simulate(ctx, o, s); err != nil {
				return err
			}
			fmt.Printf("%s: %s\n%s", s.Name, s.Description, total.add(&d))
		}
	}
	fmt.Print(total.String())
	if total.falsePasses > 0 {
		return errors.New("a scenario passes with every seed, and fails with the real library")
	}
	return nil
}

func (d *difference) simulate(ctx context.Context, o *options, s subject) error {
	scenario := s.Scenario
	if len(d.real.Starts) > 0 {
		scenario = withStartTime(scenario, durationOf(slices.Max(d.real.Starts)))
	}
	for seed := 1; seed <= o.Seeds && ctx.Err() == nil; seed++ {
		requests := newRequestLog(scenario)
		outcome, err := runner.Run(scenario, runner.Options{Seed: uint64(seed), Requests: requests.add})
		if err == nil && seed == 1 {
			err = requests.write(filepath.Join(o.dir, s.Name+".simulated.txt"))
		}
		if err != nil {
			return fmt.Errorf("simulate %s: %w", s.Name, err)
		}
		d.simulated = append(d.simulated, figuresOf(scenario, outcome.Result))
		d.orders = append(d.orders, requests.pairs())
	}
	return ctx.Err()
}

// orderDifferences lists the pairs of requests that only the library sends, and those that only the model sends, with every seed.
func (d *difference) orderDifferences() (list []string) {
	seeds := map[string]int{}
	for _, pair := range slices.Concat(d.orders...) {
		seeds[pair]++
		if seeds[pair] == len(d.orders) && !slices.Contains(d.real.Order, pair) {
			list = append(list, d.library+", only simulated, "+pair)
		}
	}
	for _, pair := range d.real.Order {
		if seeds[pair] == 0 {
			list = append(list, d.library+", only real, "+pair)
		}
	}
	return list
}

// agreement counts how well the models agree with the real runs.
type agreement struct {
	runs, busy int
	// sameVerdict counts the real verdicts that some seed has too, and usualVerdict those that at least half of the seeds have.
	sameVerdict, usualVerdict int
	falsePasses               int
	figures, closeFigures     int // without those that are zero on both sides
	orders                    map[string]int
}

// add counts a run, and describes it.
func (a *agreement) add(d *difference) string {
	same := len(slices.DeleteFunc(slices.Clone(d.simulated), func(f figures) bool { return f.Verdict != d.real.Verdict }))
	text := fmt.Sprintf("  real %s, as with %d of %d seeds", d.real.Verdict, same, len(d.simulated))
	a.runs++
	a.sameVerdict += min(same, 1)
	if 2*same >= len(d.simulated) {
		a.usualVerdict++
	}
	if d.real.Verdict == reports.Fail && passes(d.simulated) == len(d.simulated) {
		a.falsePasses++
		text += ": FALSE PASS"
	}
	if d.real.excluded() {
		a.busy++
		text += " (the machine was busy)"
	}
	for _, m := range metrics {
		c, stored := m.compare([]figures{d.real.figures}, d.simulated)
		if !stored || c.Median == 0 && c.Most == 0 {
			continue
		}
		a.figures++
		if c.agrees() {
			a.closeFigures++
		} else {
			text += fmt.Sprintf("\n  %s: real %s, simulated %s", m.heading(), m.text(c.Median), c.rangeText())
		}
	}
	for _, pair := range d.orderDifferences() {
		a.orders[pair]++
	}
	return text + "\n"
}

func (a *agreement) String() string {
	text := "\nRuns in which the order of requests on a connection differs:\n"
	for _, pair := range slices.Sorted(maps.Keys(a.orders)) {
		text += fmt.Sprintf("%4d  %s\n", a.orders[pair], pair)
	}
	return text + fmt.Sprintf("\n%d runs, %d of them on a busy machine. The verdict is that of some seed in %d, and of most seeds in %d. "+
		"False passes: %d.\n%d of %d figures are within tolerance.\n",
		a.runs, a.busy, a.sameVerdict, a.usualVerdict, a.falsePasses, a.closeFigures, a.figures)
}
