package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/advisor"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/search/hunt"
	"github.com/windtunnel/windtunnel/internal/system/build"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/pool"
)

// huntTime is how long a hunt takes if neither --for nor --runs is given.
const huntTime = 5 * time.Minute

// kindHunt marks the journals of a hunt's shards.
const kindHunt = "hunt"

type huntFlags struct {
	outputFlags
	budget budgetFlag
	faults []string
	gap    time.Duration
	limit  time.Duration // 0 is none
	runs   int           // 0 is no limit
	seed   seedFlag
	jobs   jobsFlag
	shard  pool.Shard
}

const huntHelp = `hunt keeps the cluster, the load, the expectations and the operator's actions of a scenario, and replaces its faults
with schedules of its own. It looks for any run that fails and for the longest outages, and returns to the
cluster states that earlier runs reached to inject more faults there.

Each distinct finding (a reason and its cause) is reduced to the faults that it needs and written as a scenario.
The same file, --seed and --runs give the same findings, with any number of jobs and shards.

Exit status: 0 no findings, 1 findings, 2 bad input, 3 no run with faults could be checked.`

func (a *App) huntCommand() *cobra.Command {
	f := huntFlags{outputFlags: outputFlags{format: "text"}, jobs: defaultJobs()}
	cmd := &cobra.Command{
		Use:   "hunt FILE",
		Short: "Search for the faults that make a scenario fail, and for its worst outage",
		Long:  huntHelp,
		Example: "  simrun hunt cluster.yaml --budget \"one zone at a time\" --for 5m\n" +
			"  simrun hunt cluster.yaml --budget \"any two brokers\" --faults kill,power_loss --runs 200",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return fmt.Errorf("hunt takes one scenario, not %d; put a --budget of several words in quotes", len(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.check(cmd); err != nil {
				return err
			}
			a.scenarioFlags.forHunt = true
			one, err := a.load(args[0])
			if err == nil && one.scenario.Fast {
				a.warn("simrun: a hunt always runs in exact mode, so fast mode is switched off\n")
				a.scenarioFlags.settings = append(a.scenarioFlags.settings, yamltree.Setting{Path: "fast", Value: "false"})
				one, err = a.load(args[0])
			}
			if err != nil {
				return err
			}
			return a.hunt(one, &f)
		},
	}
	usual, optional := hunt.Verbs()
	set := cmd.Flags()
	set.SortFlags = false
	set.Var(&f.budget, "budget", "what may fail at the same time: zones, brokers, controllers, nodes, clients, or anything (default: one zone at a time)")
	set.StringSliceVar(&f.faults, "faults", nil, fmt.Sprintf("the `faults` to inject (default: %s); all adds %s",
		strings.Join(usual, ", "), strings.Join(optional, ", ")))
	f.gap = hunt.DefaultGap
	set.Var((*quantity.DurationFlag)(&f.gap), "gap",
		"a recovered machine counts towards --budget, the limit on simultaneous failures, for this much longer")
	set.Var((*quantity.DurationFlag)(&f.limit), "for", "stop after this much real time (default: 5m, unless --runs is given)")
	set.IntVar(&f.runs, "runs", 0, "stop after `N` schedules")
	set.Var(&f.seed, "seed", "the seed of the search, decimal or 0x hexadecimal (default: the scenario's seed)")
	set.Var(&f.jobs, "jobs", "how many runs at a time")
	addShardFlag(set, &f.shard)
	set.VarP((*pathFlag)(&f.out), "out", "o", "write the findings into this `directory` (default: NAME.hunt)")
	set.Var(&f.format, "format", "print text or json")
	set.BoolVarP(&f.quiet, "quiet", "q", false, "no progress")
	return cmd
}

func (f *huntFlags) check(cmd *cobra.Command) error {
	switch given := cmd.Flags().Changed; {
	case given("for") && f.limit <= 0:
		return errors.New("--for must be longer than 0s, such as 30s or 5m")
	case given("runs") && (f.runs < 2 || f.runs > runsMax):
		return fmt.Errorf("--runs must be from 2 to %d; the first run has no faults", runsMax)
	case f.gap < 0:
		return errors.New("--gap cannot be negative")
	case given("faults") && len(f.faults) == 0:
		return errors.New("--faults is empty; name some faults, or leave the flag out")
	case !given("for") && !given("runs"):
		f.limit = huntTime
	}
	for i, verb := range f.faults {
		f.faults[i] = strings.TrimSpace(verb)
	}
	return nil
}

// budgetFlag is the zero budget if it is not given.
type budgetFlag hunt.Budget

func (b *budgetFlag) Type() string   { return "phrase" }
func (b *budgetFlag) String() string { return "" }

func (b *budgetFlag) Set(text string) error {
	budget, err := hunt.ParseBudget(text)
	*b = budgetFlag(budget)
	return err
}

// huntPlan is what a hunt was asked to do.
type huntPlan struct {
	Scenario   string   `json:"scenario"`
	File       string   `json:"file"`
	Seed       uint64   `json:"seed"`
	Budget     string   `json:"budget"`
	GapSeconds float64  `json:"gap_seconds"`
	Faults     []string `json:"faults"`
	Scale      int64    `json:"scale,omitempty"` // N of a scale model 1/N
	// KeptEvents counts the operator's actions of the scenario, which are in every run.
	KeptEvents int `json:"kept_events,omitempty"`
}

func (a *App) hunt(one loaded, f *huntFlags) error {
	a.warnOfOverloads(one)
	if err := pinTraces(one.scenario); err != nil {
		return err
	}
	seed := f.seed.or(one.scenario)
	limits := hunt.Options{Seed: seed, Budget: hunt.Budget(f.budget), Gap: f.gap, Verbs: f.faults, First: advisor.SingleFaults(one.scenario)}
	h, err := hunt.New(one.scenario, limits, a.Engine.Simulate)
	if err != nil {
		return fmt.Errorf("%s: %w", one.name, err)
	}
	plan := huntPlan{
		Scenario: one.scenario.Name, File: one.name, Seed: seed, Budget: h.Budget().String(), GapSeconds: f.gap.Seconds(), Faults: h.Verbs(), KeptEvents: h.KeptEvents(),
		Scale: int64(one.scenario.Scale),
	}
	f.out = cmp.Or(f.out, huntDirectory(one.name))
	if err := a.outDir(f.out, output.Hunt).Check(); err != nil {
		return err
	}
	a.stop = watchInterrupt(a.Stderr)
	defer a.stop.close()
	show := &huntProgress{app: a, flags: f, inPlace: isTerminal(a.Stderr), shown: time.Now()}
	searches := hunt.NewHunter(h, hunt.HunterOptions{
		Parallel: int(f.jobs), Runs: f.runs, Limit: f.limit, Shard: f.shard, Stopped: a.stop.stopped, Observer: show,
	})
	if f.shard.Count > 0 {
		journal, err := openHuntShard(one, &plan, f)
		if err != nil {
			return err
		}
		defer func() { _ = journal.Close() }() // every line has been synced
		earlier, err := searches.Resume(journal)
		if err != nil {
			return err
		}
		if earlier > 0 {
			show.say("Resuming %s after %s.\n", shellQuote(journal.Path()), plural.Of(earlier, "run"))
		}
	}
	show.say("Hunting in %s: %s, seed %s.\n", shellQuote(one.name), plan.Budget, reports.SeedText(seed))
	report, err := searches.Run()
	show.say("")
	if err != nil {
		return fmt.Errorf("%s: %w", one.name, err)
	}
	if f.shard.Count == 0 {
		err = a.reportHunt(&plan, report, &f.outputFlags)
	} else {
		err = a.reportHuntShard(newHuntSummary(&plan, report), show)
	}
	if a.stop.stopped() {
		a.status = a.stop.status()
	}
	return err
}

func huntDirectory(file string) string { return bareName(file) + ".hunt" }

func openHuntShard(one loaded, plan *huntPlan, f *huntFlags) (*pool.Journal, error) {
	encoded, err := json.Marshal(plan)
	if err != nil {
		return nil, err
	}
	return openShard(f.out, f.shard, pool.ShardHeader{
		Kind: kindHunt, Build: build.ID(), Plan: encoded,
		Scenarios: []pool.ShardScenario{{File: one.name, Text: string(spec.WithoutSecrets(one.text, nil))}},
		Options: []string{
			"--budget " + shellQuote(plan.Budget), "--faults " + strings.Join(plan.Faults, ","), "--gap " + f.gap.String(),
			"--seed " + reports.SeedText(plan.Seed), fmt.Sprintf("--runs %d", f.runs),
		},
	})
}

// reportHuntShard writes no scenarios, because the shards of a hunt may share a directory.
func (a *App) reportHuntShard(summary *huntSummary, show *huntProgress) error {
	f := show.flags
	if a.status = summary.status(); f.runs > 0 && (f.shard.Index-1)*hunt.SearchRuns >= f.runs {
		a.status = exitPass
		show.say("This shard has nothing to do: each shard takes blocks of %d runs, and the hunt has too few blocks. Raise --runs, "+
			"or use fewer shards.\n", hunt.SearchRuns)
	}
	if f.format == "json" {
		return printJSON(a, summary)
	}
	a.print("Shard %s: %s, %s.\n  simrun merge %s\n",
		&f.shard, plural.Of(summary.Runs, "run"), plural.Of(len(summary.Findings), "finding"), shellQuote(f.out))
	return nil
}

// mergeHunt reports the trials of all shards.
func (a *App) mergeHunt(set *pool.Shards, f *outputFlags) error {
	var plan huntPlan
	if err := json.Unmarshal(set.Header.Plan, &plan); err != nil {
		return fmt.Errorf("read the header of the shards: %w", err)
	}
	report, err := hunt.Merge(set)
	if err != nil {
		return err
	}
	f.out = cmp.Or(f.out, huntDirectory(plan.File))
	if err := a.outDir(f.out, output.Hunt).Check(); err != nil {
		return err
	}
	return a.reportHunt(&plan, report, f)
}
