package cli

import (
	"context"
	"errors"
	"io"
	"strings"

	"github.com/spf13/pflag"

	"github.com/windtunnel/windtunnel/internal/run/kafkanodes"
	"github.com/windtunnel/windtunnel/internal/run/program/command"
	"github.com/windtunnel/windtunnel/internal/run/program/service"
	"github.com/windtunnel/windtunnel/internal/run/program/virtual"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/search/explore"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/reports/document"
)

func (f *execFlags) addSearch(set *pflag.FlagSet) {
	set.IntVar(&f.cases, "cases", 0, "after the drills, run this `number` of cases with random faults, and shrink one that fails")
	set.Var((*quantity.DurationFlag)(&f.duration), "for", "after the drills, run such cases for this long")
	set.Var(&f.shard, "shard", "run only one part of the cases, such as 2/8")
	set.Var(&f.caseFile, "case", "instead of the drills, run the case in this `file`, and print the program's output")
}

func (f *execFlags) searches() bool { return f.cases != 0 || f.duration != 0 }

// checkSearch refuses the flags of a search that cannot run.
func (f *execFlags) checkSearch(hasScenario bool) error {
	switch replays := f.caseFile != ""; {
	case f.shard.Count > 0 && !f.searches():
		return errors.New("--shard divides the cases of --cases or --for; add one of those")
	case !f.searches() && !replays:
		return nil
	case f.cases < 0 || f.duration < 0:
		return errors.New("--cases and --for must be above 0")
	case replays && (f.searches() || len(f.drills.names) > 0):
		return errors.New("--case runs one case; leave out --cases, --for and --drill")
	case hasScenario:
		return errors.New("cases have their own faults; describe the program with --from and --to instead of a scenario file")
	}
	return nil
}

// search runs random cases, or the case of --case, and prints the first that fails.
func (d *drilling) search(ctx context.Context) (reports.Verdict, error) {
	one, err := d.app.loadDrill("case", d.drills.CaseScenario())
	if err != nil {
		return "", err
	}
	s, space := one.scenario, d.drills.Cases(one.scenario)
	inMachine := &virtual.Service{Service: space.Service, Plan: plan.Compile(s).Only().FullSize, Zone: s.Cluster.Zones[0]}
	if d.flags.against == againstKafka {
		say := func(text string) { d.app.warn("simrun: %s\n", text) }
		if inMachine.Kafka, err = kafkanodes.FindReleases(ctx, inMachine.Plan, d.flags.kafkaHome, say); err != nil {
			return "", err
		}
	}
	inMachine.Program = func() *command.Program { return &command.Program{Command: d.command, Secrets: &d.app.secrets} }
	search := &explore.Search{
		Settings: d.flags.searchFlags.settings(d.flags.seed, d.flags.scheduleFor(s).most), Name: one.name, Page: one.name, SaveIn: d.out.Path,
		Replay: func(flag, value string) string {
			return d.replay(d.arguments()+" --"+flag+" "+value, uint64(d.one.scenario.Seed))
		},
		Say:     func(text string) { d.app.warn("simrun: %s\n", text) },
		Secrets: &d.app.secrets,
	}
	search.Settings.Out = d.out.Path
	if d.flags.searches() {
		search.Say("running random cases, from seed " + reports.SeedText(search.Settings.Seed))
	}
	found, err := search.Command(space, func(c service.Case, log io.Writer) (*service.Result, error) { return inMachine.RunCase(ctx, c, log) })
	if found == nil {
		return "", err
	}
	page := new(document.Document)
	page.Add(document.Blank{}, found.Verdict.Headline("", found.Title))
	d.app.print("%s%s%s\n", found.Log, page.Text(d.app.color), strings.TrimPrefix(found.Details, "\n"))
	return found.Verdict, err
}
