package cli

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/advisor"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/shrink"
)

const fileLimit = "limit.html"

// limitRunsMax bounds the seeds for each value, whose results stay in memory.
const limitRunsMax = 100

const limitHelp = `limit finds by bisection the value of one key or Kafka property at which a scenario stops passing: the highest
load, the fewest brokers, the longest outage. PATH is as for --set. A value passes if all its seeds do,
and the healthy cluster sustains the load: a backlog that the page cache or a buffer hides counts as a failure.

It prints the last value that passes and what fails beyond that value, and writes a page with a plot.
Exit status: 0 if some value passes, 1 if none does, 2 bad input.`

const limitExample = `  simrun limit outage.yaml workload.producers.shop.rate --from 100/s --to 5000/s
  simrun limit outage.yaml cluster.brokers.count --from 9 --to 3
  simrun limit outage.yaml timeline.0.for --from 5s --to 5m`

func (a *App) limitCommand() *cobra.Command {
	f, jobs, o := outputFlags{format: "text"}, defaultJobs(), advisor.LimitOptions{}
	var seed seedFlag
	cmd := &cobra.Command{
		Use:     "limit FILE PATH --from A --to B",
		Short:   "Find the maximum throughput, outage or other value with which a scenario passes",
		Long:    limitHelp,
		Example: limitExample,
		Args: func(_ *cobra.Command, args []string) error {
			switch {
			case len(args) != 2:
				return errors.New("limit takes a scenario and a path, such as: simrun limit my.yaml workload.producers.shop.rate --from 100/s --to 5000/s")
			case o.From == "" || o.To == "":
				return errors.New("limit needs both ends of a range, such as --from 100/s --to 5000/s")
			case o.Runs < 1 || o.Runs > limitRunsMax:
				return fmt.Errorf("--runs must be from 1 to %d", limitRunsMax)
			}
			return nil
		},
		RunE: func(_ *cobra.Command, args []string) error {
			one, err := a.load(args[0])
			if err != nil {
				return err
			}
			o.Path = args[1]
			return a.limit(one, o, &f, seed, jobs)
		},
	}
	set := cmd.Flags()
	set.SortFlags = false
	set.StringVar(&o.From, "from", "", "the first `value` of the range to search, with its unit, such as 100/s")
	set.StringVar(&o.To, "to", "", "the last `value` of the range to search")
	set.IntVar(&o.Runs, "runs", sweepRuns, "the number `N` of seeds for each value")
	set.BoolVar(&o.AllowBacklog, "allow-backlog", false, "accept a value whose runs pass, even if the cluster cannot sustain the load")
	set.Var(&seed, "seed", "the first seed, decimal or 0x hexadecimal (default: the scenario's seed)")
	set.Var(&jobs, "jobs", "how many runs at a time")
	set.VarP((*pathFlag)(&f.out), "out", "o", "write the page into this `directory` (default: NAME.limit)")
	set.Var(&f.format, "format", "print text or json")
	set.BoolVarP(&f.quiet, "quiet", "q", false, "no progress")
	return cmd
}

func (a *App) limit(one loaded, o advisor.LimitOptions, f *outputFlags, seed seedFlag, jobs jobsFlag) error {
	out := a.outDir(cmp.Or(f.out, bareName(one.name)+".limit"), output.Limit)
	if err := out.CheckFiles(); err != nil {
		return err
	}
	ctx, done := a.watchSearch()
	defer done()
	status := a.newStatusLine(f)
	o.Options = a.searchOptions(seed, jobs, status)
	report, err := advisor.Limit(ctx, one.text, one.name, o)
	status.say("")
	if err != nil {
		return err
	}
	if !report.AnyPasses() {
		a.status = exitFail
	}
	if f.format == "json" {
		err = printJSON(a, report)
	} else {
		a.print("%s", limitText(report, one))
	}
	if err = errors.Join(err, writeLimitPage(report, out)); err == nil && f.format != "json" {
		a.print("Page     %s\n", shrink.OneLine(filepath.Join(out.Path, fileLimit)))
	}
	return err
}

func writeLimitPage(r *advisor.LimitReport, out output.Dir) error {
	page, err := r.HTML()
	if err != nil {
		return err
	}
	return out.Replace(output.Content{Name: fileLimit, Data: page})
}

func limitText(r *advisor.LimitReport, one loaded) string {
	var b strings.Builder
	word, mode, failing := "NO LIMIT IN THIS RANGE", "", r.Failing()
	if r.Limit != nil {
		word = "LIMIT " + *r.Limit
	} else if !r.AnyPasses() && len(r.Points) > 0 {
		word = "NO VALUE PASSES"
	}
	if r.Fast {
		mode = "fast · "
	}
	fmt.Fprintf(&b, "%s  %s · %s%s for each value\n%s\n",
		word, shrink.OneLine(r.Scenario), mode, plural.Of(r.Runs, "seed"), shrink.OneLine(r.Headline()))
	for _, warning := range r.Warnings {
		fmt.Fprintf(&b, "Warning: %s\n", shrink.OneLine(warning))
	}
	if p := failing; p != nil {
		for _, reason := range p.Reasons {
			fmt.Fprintf(&b, "→ %s\n", shrink.OneLine(reason))
		}
		if p.Cause != "" {
			fmt.Fprintf(&b, "Cause    %s\n", shrink.OneLine(p.Cause))
		}
	}
	if failing != nil && failing.Unsustained {
		b.WriteString("That run passes, but the cluster would fall behind in a longer run. To accept such runs, add --allow-backlog.\n")
	}
	if !r.Monotonic {
		b.WriteString("The results are not monotonic: passing and failing values alternate. " +
			"Raise --runs to see whether that is chance.\n")
	}
	if r.Partial {
		b.WriteString("The search was interrupted.\n")
	}
	b.WriteString("\n")
	for _, p := range r.Points {
		line := fmt.Sprintf("  %-10s %d of %d passed", p.Value, p.Passed, r.Runs)
		if len(p.Reasons) > 0 {
			line += "  " + p.Reasons[0]
		}
		fmt.Fprintf(&b, "  %.110s\n", shrink.OneLine(line))
	}
	b.WriteString("\n")
	if p := r.Beyond; p != nil && p.Verdict != "" {
		fmt.Fprintf(&b, "Beyond   %s --seed %s\n", commandWith(one, []reports.Change{{Path: r.Path, Value: p.Value}}), reports.SeedText(p.Seed))
	}
	return b.String()
}
