package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/internal/system/fileio"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/scenarios/pool"
)

const mergeHelp = `merge joins the shards that --shard I/N wrote, and prints what one machine would
have printed, with the same exit status. Each PATH is the JSON Lines file of a
shard, or a directory with such files in it or below it.

If a shard is missing, given twice or unfinished, or comes from another build,
scenario or options, merge names it, writes nothing and exits with 2.

With --out, merge also writes the report that one machine would have written.
The directory may be the one that holds the shards.

merge also joins the reports of k6 processes that ran one test with execution
segments, and evaluates the thresholds for the whole test. Each PATH is then
a KAFKA_REPORT_DIR. It exits with 2 if a segment is missing. If a PATH has the
faults of --timeline-only, the report gets their phases and the scenario's
thresholds.`

func (a *App) mergeCommand() *cobra.Command {
	var f outputFlags
	cmd := &cobra.Command{
		Use:     "merge PATH...",
		Short:   "Join the shards of runs, a sweep, a hunt or a k6 test into one report",
		Long:    mergeHelp,
		Example: "  simrun my.yaml --runs 100 --shard 1/2 --out results\n  simrun my.yaml --runs 100 --shard 2/2 --out results\n  simrun merge results --out results",
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("no shards given; name the directory that simrun wrote with --shard I/N --out DIR")
			}
			return a.merge(args, &f)
		},
	}
	f.addReportFlags(cmd.Flags(), "write the report into this `directory`")
	f.addQuietFlag(cmd.Flags())
	return cmd
}

func (a *App) merge(paths []string, f *outputFlags) error {
	if found, err := a.mergeLoadTests(paths, f); found {
		return err
	}
	set, err := pool.ReadShards(paths, a.mergeProgress("reading shard", f))
	if err != nil {
		return err
	}
	switch set.Header.Kind {
	case kindRuns:
		jobs := make([]pool.Job, set.Header.Units)
		return a.mergeJobs(set, jobs, f, a.newPrinter(f, jobs))
	case kindSweep:
		return a.mergeSweep(set, f)
	case kindHunt:
		return a.mergeHunt(set, f)
	}
	return fmt.Errorf("this simrun cannot merge shards of kind %q; use the simrun that ran the shards", set.Header.Kind)
}

func (a *App) mergeProgress(what string, f *outputFlags) func(done, total int) {
	if f.quiet || f.format == "json" {
		return func(int, int) {}
	}
	return a.newCounter(what)
}

func (a *App) mergeSweep(set *pool.Shards, f *outputFlags) error {
	var plan sweepPlan
	err := json.Unmarshal(set.Header.Plan, &plan)
	if err != nil || len(plan.Variants) != len(set.Header.Scenarios) ||
		slices.ContainsFunc(plan.Variants, func(values []string) bool { return len(values) != len(plan.Paths) }) {
		return errors.New(
			"the shard-*.jsonl files are damaged: their first line does not list the variants of the sweep; run the shards again")
	}
	jobs := make([]pool.Job, set.Header.Units)
	return a.mergeJobs(set, jobs, f, a.newSweepTable(&plan, f, jobs))
}

// mergeJobs passes the outcome of each job to the sink, as runJobs does.
func (a *App) mergeJobs(set *pool.Shards, jobs []pool.Job, f *outputFlags, results sink) error {
	out := results.directory()
	if err := out.Check(); err != nil {
		return err
	}
	progress := a.mergeProgress("merging run", f)
	rebuilt, err := pool.Merge(set, jobs, f.out, func(index int, done pool.Finished) {
		progress(index, len(jobs))
		results.add(index, done)
	})
	if err != nil {
		return err
	}
	if err := a.keepOnlyMerged(out, set, jobs); err != nil {
		return err
	}
	if rebuilt > 0 {
		a.warn(
			"simrun: %d of %d runs have no directory of results, so their merged reports lack the latency histograms\n", rebuilt, len(jobs))
	}
	a.status = results.close(0)
	return nil
}

// keepOnlyMerged removes what earlier runs have left beside the merged reports. The shards stay, because they may be in the same directory.
func (a *App) keepOnlyMerged(out output.Dir, set *pool.Shards, jobs []pool.Job) error {
	if out.Path == "" {
		return nil
	}
	keep := set.Dirs()
	for i := range jobs {
		keep = append(keep, jobs[i].Out)
	}
	if err := out.Clear(keep...); err != nil {
		return err
	}
	hasReportAtTop := len(jobs) == 1 && fileio.Same(jobs[0].Out, out.Path)
	if hasReportAtTop {
		return nil
	}
	if err := out.Replace(); err != nil {
		return err
	}
	return out.Add(a.reportsOf(jobs)...)
}
