package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/real"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// clientOptions are the flags of the subject clients. Its arguments are scenario files.
type clientOptions struct {
	harness.Options
	dir, brokerd string
	draw         int
	drawSeed     uint64
}

func clientsCommand() harness.Command {
	o := &clientOptions{Options: harness.Options{Runs: 1, Jobs: 1}}
	o.DefineFlags("scenario")
	flag.StringVar(&o.dir, "dir", "results/client-diff", "the `directory` for the drawn scenarios, and the requests of each run")
	flag.IntVar(&o.draw, "draw", 0, "so many random scenarios, after the files")
	flag.Uint64Var(&o.drawSeed, "seed", 1, "the seed of -draw")
	flag.StringVar(&o.brokerd, "brokerd", "", "run on this `program`, and not on Apache Kafka")
	return o.compareClients
}

// difference is one real run beside the simulations of its scenario.
type difference struct {
	scenario  *spec.Scenario
	library   string
	real      figures
	realOrder []string      // see requestLog.pairs
	startTime time.Duration // the longest of a real broker; 0 if none was started again
	simulated []figures
	orders    [][]string // of each seed
}

// compareClients prints how a run with the real library differs from the simulations, for each scenario. It fails on a false PASS.
func (o *clientOptions) compareClients(ctx context.Context, paths []string) error {
	if err := errors.Join(o.Check(), os.MkdirAll(o.dir, 0o755)); err != nil {
		return err
	}
	drawn, err := o.drawScenarios()
	if err != nil {
		return err
	}
	all, err := loadScenarios(append(paths, drawn...))
	if err != nil {
		return err
	}
	var mu sync.Mutex
	var measured []*difference
	err = harness.Measure(ctx, &o.Options, all, func(batch []*spec.Scenario, i int, awaitBatch func()) error {
		d, err := o.measure(ctx, batch[i], awaitBatch)
		if err != nil {
			return fmt.Errorf("%s: %w", batch[i].Name, err)
		}
		mu.Lock()
		defer mu.Unlock()
		measured = append(measured, d)
		return nil
	})
	total := agreement{orders: map[string]int{}}
	for _, d := range measured {
		if err := o.simulate(ctx, d); err != nil {
			return err
		}
		fmt.Printf("%s: %s\n%s", d.scenario.Name, d.scenario.Description, total.add(d))
	}
	fmt.Print(total.String())
	if total.falsePasses > 0 {
		return errors.Join(err, errors.New("a scenario passes with every seed, and fails with the real library"))
	}
	return err
}

func (o *clientOptions) measure(ctx context.Context, s *spec.Scenario, awaitBatch func()) (d *difference, err error) {
	progress("running %s", s.Name)
	d, requests := &difference{scenario: s, library: s.Libraries()[0].Family.String()}, newRequestLog(s)
	run := real.Options{Brokerd: o.brokerd, Seed: o.drawSeed, BeforeLoad: awaitBatch, Requests: requests.add}
	var mu sync.Mutex
	run.Restarted = func(took time.Duration) {
		mu.Lock()
		defer mu.Unlock()
		d.startTime = max(d.startTime, took)
	}
	if o.Keep != "" {
		run.Dir = filepath.Join(o.Keep, fmt.Sprint(s.Name, "-", time.Now().UnixMilli()))
	}
	if o.brokerd == "" {
		if run.Kafka, err = real.FindKafka(ctx, s, "", harness.Progress); err != nil {
			return nil, err
		}
	}
	result, err := real.Run(ctx, s, run)
	if err != nil {
		return nil, err
	}
	d.real, d.realOrder = figuresOf(s, result), requests.pairs()
	return d, requests.write(filepath.Join(o.dir, s.Name+".real.txt"))
}

func (o *clientOptions) simulate(ctx context.Context, d *difference) error {
	s := *d.scenario
	if d.startTime > 0 {
		s.Cluster.Brokers.StartTime = &spec.Range{Min: d.startTime, Max: d.startTime}
		s.Cluster.Controllers.StartTime = s.Cluster.Brokers.StartTime
	}
	for seed := 1; seed <= max(o.Seeds, 1) && ctx.Err() == nil; seed++ {
		requests := newRequestLog(&s)
		outcome, err := runner.Run(&s, runner.Options{Seed: uint64(seed), Requests: requests.add})
		if err == nil && seed == 1 {
			err = requests.write(filepath.Join(o.dir, s.Name+".simulated.txt"))
		}
		if err != nil {
			return fmt.Errorf("simulate %s: %w", s.Name, err)
		}
		d.simulated = append(d.simulated, figuresOf(&s, outcome.Result))
		d.orders = append(d.orders, requests.pairs())
	}
	return ctx.Err()
}

// orderDifferences lists the pairs of requests that only the library sends, and those that only the model sends, with every seed.
func (d *difference) orderDifferences() (list []string) {
	seeds := map[string]int{}
	for _, pair := range slices.Concat(d.orders...) {
		seeds[pair]++
		if seeds[pair] == len(d.orders) && !slices.Contains(d.realOrder, pair) {
			list = append(list, d.library+", only simulated, "+pair)
		}
	}
	for _, pair := range d.realOrder {
		if seeds[pair] == 0 {
			list = append(list, d.library+", only real, "+pair)
		}
	}
	return list
}

// agreement counts how well the models agree with the real runs.
type agreement struct {
	runs int
	// sameVerdict counts the real verdicts that some seed has too, and usualVerdict those that at least half of the seeds have.
	sameVerdict, usualVerdict int
	falsePasses               int
	figures, closeFigures     int // without those that are zero on both sides
	orders                    map[string]int
}

// add counts a run, and describes it.
func (a *agreement) add(d *difference) string {
	same := countVerdict(d.simulated, d.real.Verdict)
	text := fmt.Sprintf("  real %s, as with %d of %d seeds", d.real.Verdict, same, len(d.simulated))
	a.runs++
	a.sameVerdict += min(same, 1)
	if 2*same >= len(d.simulated) {
		a.usualVerdict++
	}
	if d.real.Verdict == reports.Fail && countVerdict(d.simulated, reports.Pass) == len(d.simulated) {
		a.falsePasses++
		text += ": FALSE PASS"
	}
	for _, m := range metrics {
		c := m.compare(d.real, d.simulated)
		if c.Median == 0 && c.Most == 0 {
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
	return text + fmt.Sprintf("\n%d runs. The verdict is that of some seed in %d, and of most seeds in %d. "+
		"False passes: %d.\n%d of %d figures are within tolerance.\n",
		a.runs, a.sameVerdict, a.usualVerdict, a.falsePasses, a.closeFigures, a.figures)
}
