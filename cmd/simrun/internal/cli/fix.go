package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/advisor"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/shrink"
)

const fixTime = 2 * time.Minute

const fixHelp = `fix searches for the smallest change of settings with which a scenario passes on ten seeds, and confirms it on
ten others. It may change Kafka properties, replication, placement, the clients' options and how an operator
works. It never changes the faults, the load or expect. No fix gives up a guarantee, or adds a risk to one of the
standard drills. Without a fix, it offers a change as a trade if only a few sends fail with it in a drill.

It prints up to three alternatives. Exit status: 0 with a fix or if the scenario needs none, 1 without, 2 bad input,
3 if the time ran out before a fix was found.`

type fixFlags struct {
	outputFlags
	allow []string
	limit time.Duration
	seed  seedFlag
	jobs  jobsFlag
	patch pathFlag
}

func (a *App) fixCommand() *cobra.Command {
	f := fixFlags{outputFlags: outputFlags{format: "text"}, limit: fixTime, jobs: defaultJobs()}
	cmd := &cobra.Command{
		Use:     "fix FILE",
		Short:   "Find the smallest change of settings with which a scenario passes",
		Long:    fixHelp,
		Example: "  simrun fix outage.yaml\n  simrun fix overload.yaml --allow capacity --for 5m",
		Args: func(_ *cobra.Command, args []string) error {
			switch {
			case len(args) != 1:
				return fmt.Errorf("fix takes one scenario, not %d", len(args))
			case f.limit <= 0:
				return errors.New("--for must be longer than 0s, such as 30s or 5m")
			case len(f.allow) > 1 || len(f.allow) == 1 && f.allow[0] != "capacity":
				return fmt.Errorf("--allow takes only capacity, not %q", strings.Join(f.allow, ","))
			}
			return nil
		},
		RunE: func(_ *cobra.Command, args []string) error {
			one, err := a.load(args[0])
			if err != nil {
				return err
			}
			return a.fix(one, &f)
		},
	}
	set := cmd.Flags()
	set.SortFlags = false
	set.StringSliceVar(&f.allow, "allow", nil, "with the value `capacity`, a fix may add brokers, consumers, partitions or larger machines")
	set.Var((*quantity.DurationFlag)(&f.limit), "for", "stop after this much real time")
	set.Var(&f.seed, "seed", "the first seed, decimal or 0x hexadecimal (default: the scenario's seed)")
	set.Var(&f.jobs, "jobs", "how many runs at a time")
	set.Var(&f.patch, "patch", "write the first cure into this `file`, for git apply")
	set.Var(&f.format, "format", "print text or json")
	set.BoolVarP(&f.quiet, "quiet", "q", false, "no progress")
	return cmd
}

func (a *App) fix(one loaded, f *fixFlags) error {
	if err := a.patchFile(f.patch).Check(); err != nil {
		return err
	}
	ctx, done := a.watchSearch()
	defer done()
	ctx, cancel := context.WithTimeout(ctx, f.limit)
	defer cancel()
	status := a.newStatusLine(&f.outputFlags)
	o := advisor.FixOptions{Options: a.searchOptions(f.seed, f.jobs, status), Capacity: len(f.allow) > 0}
	report, err := advisor.Fix(ctx, one.text, one.name, o)
	status.say("")
	if err != nil {
		return err
	}
	switch {
	case len(report.Fixes) > 0 || report.Passes:
	case report.Stopped:
		a.status = exitInconclusive
	default:
		a.status = exitFail
	}
	if f.format == "json" {
		return errors.Join(printJSON(a, report), a.writePatch(report.Patch, f.patch))
	}
	a.print("%s", fixText(report, one, f))
	if command := applyCommand(report.Patch, f.patch, f.commandLine(one)); command != "" {
		a.print("\nApply the first cure: %s\n", shrink.OneLine(command))
	}
	return a.writePatch(report.Patch, f.patch)
}

// commandLine repeats the search.
func (f *fixFlags) commandLine(one loaded) string {
	command := "simrun fix " + one.args()
	if len(f.allow) > 0 {
		command += " --allow capacity"
	}
	if f.limit != fixTime {
		command += " --for " + f.limit.String()
	}
	if seed := f.seed.or(one.scenario); seed != new(seedFlag).or(one.scenario) {
		command += " --seed " + reports.SeedText(seed)
	}
	return command
}

func fixText(r *advisor.FixReport, one loaded, f *fixFlags) string {
	var b strings.Builder
	name := shrink.OneLine(r.Scenario)
	switch {
	case r.Passes:
		return fmt.Sprintf("NOTHING TO FIX  %s passes on %d seeds, starting with seed %s\n", name, advisor.FixSeeds, reports.SeedText(r.Seed))
	case r.Trade != nil:
		fmt.Fprintf(&b, "TRADE  %s · a change passes on %d seeds, but has a price in the drills\n", name, advisor.FixSeeds)
	case len(r.Fixes) > 0 && r.Fixes[0].OnlyHelps:
		fmt.Fprintf(&b, "HELPS  %s · a change passes on %d seeds, but records are still lost or skipped\n", name, advisor.FixSeeds)
	case len(r.Fixes) == 0 && r.Stopped:
		fmt.Fprintf(&b, "OUT OF TIME  %s · the search ended after %s, before it had tried every change\n", name, plural.Of(r.Runs, "run"))
	case len(r.Fixes) == 0:
		fmt.Fprintf(&b, "NO FIX  %s · %s\n", name, plural.Of(r.Runs, "run"))
	default:
		fmt.Fprintf(&b, "FIXED  %s · %s · each fix passes on %d seeds, and adds no risk to any drill",
			name, plural.Of(len(r.Fixes), "way"), advisor.FixSeeds)
		if r.Stopped {
			b.WriteString(" · out of time, so a better fix may exist")
		}
		b.WriteString("\n")
	}
	for _, reason := range r.Reasons[:min(len(r.Reasons), 3)] {
		fmt.Fprintf(&b, "→ %s\n", shrink.OneLine(reason))
	}
	for i := range r.Offers() {
		writeFix(&b, r, i, one)
	}
	if r.Trade != nil {
		return b.String()
	}
	for _, rejected := range r.Rejected {
		fmt.Fprintf(&b, "\nThis change makes the scenario pass, but is not advised:\n   %s\n   %s\n",
			commandWith(one, rejected.Changes), shrink.OneLine(rejected.Why))
	}
	if len(r.Fixes) == 0 {
		writeAttempt(&b, r, one, f)
	}
	return b.String()
}

func writeFix(b *strings.Builder, r *advisor.FixReport, index int, one loaded) {
	f := r.Offers()[index]
	fmt.Fprintf(b, "\n%d. %s\n", index+1, shrink.OneLine(f.Weakness))
	for _, line := range f.Lines() {
		fmt.Fprintf(b, "   %s\n", line)
	}
	for _, step := range f.AllSteps() {
		fmt.Fprintf(b, "   %s\n", shrink.OneLine(step))
	}
	for _, figure := range f.Figures {
		fmt.Fprintf(b, "   %s: %s → %s\n", shrink.OneLine(figure.Name), figure.Unit.Text(figure.Before), figure.Unit.Text(figure.After))
	}
	for _, price := range f.Price {
		fmt.Fprintf(b, "   Price: %s\n", shrink.OneLine(price))
	}
	for _, caution := range f.Cautions {
		fmt.Fprintf(b, "   %s\n", shrink.OneLine(caution))
	}
	for _, cost := range f.Costs {
		fmt.Fprintf(b, "   Cost: %s\n", cost)
	}
	fmt.Fprintf(b, "   %s\n", commandWith(one, f.Changes))
}

func writeAttempt(b *strings.Builder, r *advisor.FixReport, one loaded, f *fixFlags) {
	switch attempt := r.BestAttempt; {
	case attempt == nil:
		b.WriteString("\nThe time limit (--for) was reached before any run had failed.\n")
	case len(attempt.StillFails) == 0:
		fmt.Fprintf(b,
			"\nThis change passed during the search, but simrun reached its time limit (--for) before confirming the change:\n   %s\n",
			commandWith(one, attempt.Changes))
		fmt.Fprintf(b, "   %s\n", shrink.OneLine(attempt.Caution))
	default:
		switch {
		case len(attempt.Changes) == 0 && r.Stopped:
			b.WriteString("\nNo change has been confirmed so far.\n")
		case len(attempt.Changes) == 0 && len(r.Rejected) > 0:
			b.WriteString("\nNo other change that simrun tried brings the scenario closer to passing.\n")
		case len(attempt.Changes) == 0:
			b.WriteString("\nNone of the changes that simrun tried brings the scenario closer to passing.\n")
		default:
			fmt.Fprintf(b, "\nThe best attempt:\n   %s --seed %s\n", commandWith(one, attempt.Changes), reports.SeedText(attempt.Seed))
			fmt.Fprintf(b, "   %s\n", shrink.OneLine(attempt.Caution))
			for _, reason := range attempt.StillFails {
				fmt.Fprintf(b, "   Still fails: %s\n", shrink.OneLine(reason))
			}
		}
		if attempt.Cause != "" {
			fmt.Fprintf(b, "   Cause: %s\n", shrink.OneLine(attempt.Cause))
		}
		if len(attempt.Hints) > 0 {
			fmt.Fprintf(b, "   Untested hint: the run points to %s.\n", shrink.OneLine(strings.Join(attempt.Hints, ", ")))
		}
		if attempt.UsualStep != "" {
			fmt.Fprintf(b, "   Untested: operators usually %s.\n", attempt.UsualStep)
		}
		if attempt.KillsClients {
			b.WriteString("The timeline kills clients and never restarts them. If you intend that, list those clients in expect.stuck.\n")
		}
		if attempt.NeedsCapacity {
			fmt.Fprintf(b, "More capacity may help: simrun fix %s --allow capacity\n", shrink.OneLine(one.args()))
		}
	}
	if r.Stopped {
		fmt.Fprintf(b, "The search was cut short. To give it more time, add --for %s.\n", (5 * f.limit).Round(time.Second))
	}
}

// commandWith is the command that runs a scenario with some changes.
func commandWith(one loaded, changes []reports.Change) string {
	command := "simrun " + one.args()
	for _, c := range changes {
		command += " --set " + shellQuote(c.String())
	}
	return shrink.OneLine(command)
}
