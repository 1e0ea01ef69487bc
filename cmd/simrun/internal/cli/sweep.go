package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/pool"
)

// sweepRuns is the fewest seeds that have a median and a range.
const sweepRuns = 3

const sweepHelp = `sweep runs a scenario with each value of a key or Kafka property, always on the
same seeds, and prints one table. Several --vary flags make a grid of all
combinations. Every variant is validated before the first one runs.

PATH is as for --set: the keys of the file joined by dots, with the entries of a
list by name or by index from 0. A value that contains a comma needs brackets or
quotes. The value null leaves the key at its default.

With --out, sweep also writes a page with plots, sweep.html, and a report of
every run. The exit status is that of the worst run.`

const sweepExample = `  simrun sweep my.yaml --vary cluster.brokers.config.broker.session.timeout.ms=4000,9000,18000
  simrun sweep my.yaml --vary workload.producers.shop.config.linger.ms=0,20 \
    --vary timeline.0.for=10s,1m --runs 10 --out sweep`

func (a *App) sweepCommand() *cobra.Command {
	var f runFlags
	var axes varyFlag
	cmd := &cobra.Command{
		Use:     "sweep FILE --vary PATH=A,B,C",
		Short:   "Run variants of a scenario on the same seeds and compare them",
		Long:    sweepHelp,
		Example: sweepExample,
		Args: func(_ *cobra.Command, args []string) error {
			switch {
			case len(args) != 1:
				return fmt.Errorf("sweep takes one scenario, not %d; each PATH=A,B,C needs its own --vary, and no spaces", len(args))
			case len(axes) == 0:
				return errors.New("nothing to vary; add --vary PATH=A,B,C, such as --vary topics.orders.config.min.insync.replicas=1,2")
			}
			return nil
		},
		RunE: func(_ *cobra.Command, args []string) error { return a.sweep(args[0], axes, &f) },
	}
	cmd.Flags().Var(&axes, "vary", "a key or Kafka property and the values to try (repeatable)")
	f.addBatchFlags(cmd.Flags(), sweepRuns)
	f.addReportFlags(cmd.Flags(), "write sweep.html and a report of every run into this `directory`")
	cmd.Flags().BoolVarP(&f.quiet, "quiet", "q", false, "show no progress")
	completeFlag(cmd, "vary", completeSettingPath)
	return cmd
}

// sweepPlan names the variants of a sweep. It is all that simrun merge needs besides the results.
type sweepPlan struct {
	Title    string     `json:"title"`
	Paths    []string   `json:"paths"`
	Variants [][]string `json:"variants"` // a value for each path
}

func (a *App) sweep(file string, axes varyFlag, f *runFlags) error {
	src, err := readSource(file, nil)
	if err != nil {
		return err
	}
	plan := newSweepPlan(axes)
	variants, err := a.loadVariants(src, axes.grid(), plan)
	if err != nil {
		return err
	}
	plan.Title = variants[0].scenario.Name
	jobs, err := jobsOf(variants, f)
	if err != nil {
		return err
	}
	// Seed by seed, so that an interrupted sweep still compares like with like.
	slices.SortStableFunc(jobs, func(x, y pool.Job) int { return cmp.Compare(x.Seed, y.Seed) })
	if f.out != "" {
		digits := len(strconv.Itoa(len(variants)))
		for i := range jobs {
			j := &jobs[i]
			j.Out = filepath.Join(f.out, fmt.Sprintf("variant-%0*d", digits, j.Scenario+1), fmt.Sprintf("seed-%d", j.Seed))
		}
	}
	if f.shard.Count == 0 {
		if !f.quiet && f.format != "json" {
			a.warn("simrun: %d variants, %d runs in all\n", len(variants), len(jobs))
		}
		return a.runJobs(jobs, f, a.newSweepTable(plan, &f.outputFlags, jobs), nil)
	}
	header := shardHeader(kindSweep, variants, f, len(jobs))
	header.Options = append(header.Options, axes.options()...)
	if header.Plan, err = json.Marshal(plan); err != nil {
		return err
	}
	return a.runShard(jobs, header, f, output.Sweep)
}

func newSweepPlan(axes varyFlag) *sweepPlan {
	plan := new(sweepPlan)
	for _, axis := range axes {
		plan.Paths = append(plan.Paths, axis.path)
	}
	for _, settings := range axes.grid() {
		var values []string
		for _, s := range settings {
			values = append(values, s.Shown().Value)
		}
		plan.Variants = append(plan.Variants, values)
	}
	return plan
}

// label identifies a variant in messages.
func (p *sweepPlan) label(variant int) string {
	var words []string
	for i, path := range p.Paths {
		words = append(words, shellQuote(path+"="+p.Variants[variant][i]))
	}
	return fmt.Sprintf("variant %d (%s)", variant+1, strings.Join(words, " "))
}

// refusalsListedMax bounds the errors that a large grid prints.
const refusalsListedMax = 10

// loadVariants loads every variant, and prints each distinct error and warning once.
func (a *App) loadVariants(src source, grid [][]yamltree.Setting, plan *sweepPlan) ([]loaded, error) {
	var variants []loaded
	var refusals []string
	warned := map[string]bool{}
	for i, settings := range grid {
		flags := a.scenarioFlags
		flags.settings = slices.Concat(flags.settings, settings)
		one, err := flags.apply(src)
		if err == nil {
			variants = append(variants, one)
			a.noteTraces(one.scenario)
			for _, text := range warningsOf(one.scenario) {
				if !warned[text] {
					warned[text] = true
					a.warn("%s: warning: %s: %s\n", src.name, plan.label(i), text)
				}
			}
			continue
		}
		text, _, _ := strings.Cut(err.Error(), "\n")
		if wrong := new(yamltree.SettingError); errors.As(err, &wrong) {
			text = wrong.Setting.Path + wrong.Message // a wrong path is wrong with every value
		}
		if !slices.Contains(refusals, text) && len(refusals) < refusalsListedMax {
			refusals = append(refusals, text)
			a.warn("simrun: %s is not valid:\n%v\n", plan.label(i), err)
		}
	}
	if refused := len(grid) - len(variants); refused > 0 {
		return nil, fmt.Errorf("nothing was run: %d of %d variants did not pass validation", refused, len(grid))
	}
	return variants, nil
}

// sweepTable collects the runs of a sweep and prints their table at the end.
type sweepTable struct {
	tally
	plan       *sweepPlan
	comparison reports.Comparison
}

func (a *App) newSweepTable(plan *sweepPlan, f *outputFlags, jobs []pool.Job) *sweepTable {
	t := &sweepTable{plan: plan, comparison: reports.Comparison{Title: plan.Title, Paths: plan.Paths}}
	t.tally = tally{app: a, flags: f, jobs: jobs, out: a.outDir(f.out, output.Sweep)}
	for _, values := range plan.Variants {
		t.comparison.Variants = append(t.comparison.Variants, &reports.Variant{Values: values})
	}
	return t
}

func (t *sweepTable) add(i int, f pool.Finished) {
	j := &t.jobs[i]
	if f.Result != nil {
		t.comparison.Variants[j.Scenario].Add(f.Result, pageLink(t.flags.out, j.Out))
	}
	if t.flags.out != "" {
		t.keepForJUnit(j, f, t.plan.Title+" "+t.plan.label(j.Scenario))
	}
	if f.Err != nil {
		f.Err = fmt.Errorf("%s: %w", t.plan.label(j.Scenario), f.Err)
	}
	t.count(i, f)
}

func (t *sweepTable) close(left int) int {
	if missing := len(t.jobs) - t.results; missing > 0 {
		t.comparison.Notes = append(t.comparison.Notes, fmt.Sprintf("The sweep is incomplete: %d of its %d runs have no result.", missing, len(t.jobs)))
	}
	t.report(t.app.showComparison(&t.comparison, "sweep", t.out, t.flags))
	return t.finish(t.comparison.Verdict(), left)
}
