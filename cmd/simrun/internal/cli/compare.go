package cli

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/pool"
)

const compareHelp = `compare prints one table of finished reports, like the table that sweep prints.
Each DIR is a directory that --out wrote. It becomes one row with the spread
over its seeds, or one row for each scenario if it holds several. Settings in
which the scenarios differ become columns. Reports of k6 and bench can stand
beside simulated ones.

With --out, compare also writes a page with plots, compare.html. It exits with 0
whatever the verdicts of the reports are.

With --baseline, compare is a gate. It exits with 1 if throughput or a latency
percentile is worse than the baseline's by more than --max-regression, or if a
run has failed; with 3 if it cannot tell a change from noise; and else with 0.
Give it at least four runs on each side, each in a directory below DIR.`

func (a *App) compareCommand() *cobra.Command {
	var f outputFlags
	var g gateFlags
	cmd := &cobra.Command{
		Use:               "compare DIR DIR...",
		Short:             "Compare finished reports in one table",
		Long:              compareHelp,
		Example:           "  simrun my.yaml --runs 5 --out before\n  simrun my.yaml --runs 5 --set cluster.disks.flush=before_ack --out after\n  simrun compare before after\n  simrun compare --baseline before --max-regression 10% after",
		ValidArgsFunction: completeDirectories,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("no reports given; name the directories that simrun wrote with --out")
			}
			if cmd.Flags().Changed("baseline") || cmd.Flags().Changed("max-regression") {
				return a.gate(args, &g, &f)
			}
			return a.compareReports(args, a.outDir(f.out, output.Comparison), &f)
		},
	}
	f.addReportFlags(cmd.Flags(), "write the page into this `directory`")
	cmd.Flags().StringVar(&g.baseline, "baseline", "", "fail if the results are worse than the reports in this `directory`")
	cmd.Flags().StringVar(&g.maxRegression, "max-regression", "10%", "with --baseline: how much worse a figure may be, as a `percentage`")
	return cmd
}

// reportGroup is the reports of one scenario below one argument.
type reportGroup struct {
	variant  *reports.Variant
	name     string // the scenario's
	text     string // of the scenario; empty if the reports have no copy
	real     bool
	against  string
	firstDir string
}

func (a *App) compareReports(args []string, out output.Dir, f *outputFlags) error {
	var groups []*reportGroup
	progress := a.newCounter("reading report")
	for _, arg := range args {
		dirs, err := reports.Find(arg)
		if errors.Is(err, reports.ErrNotAReport) && len(args) > 1 { // such as the junit.xml of DIR/*
			a.warn("simrun: skipped %s, which is a file\n", arg)
			continue
		}
		if err != nil {
			return err
		}
		first := len(groups)
		for i, dir := range dirs {
			progress(i, len(dirs))
			r, err := reports.ReadFigures(dir)
			if err != nil {
				return err
			}
			text, _ := readBounded(filepath.Join(dir, pool.FileScenario)) // the figures need no scenario
			if err := refuseSegment(dir, r); err != nil {
				return err
			}
			at := slices.IndexFunc(groups[first:], func(g *reportGroup) bool {
				return g.name == r.Scenario && g.real == r.Real && g.against == r.Against && g.text == string(text)
			})
			if at < 0 {
				at, groups = len(groups)-first, append(groups, &reportGroup{&reports.Variant{Name: dir}, r.Scenario, string(text), r.Real, r.Against, dir})
			}
			variant := groups[first+at].variant
			variant.Name = commonDirectory(variant.Name, dir)
			variant.Add(r, pageLink(f.out, dir))
		}
		if len(groups) > variantsMax {
			return fmt.Errorf("more than %d rows to compare; name fewer reports (a directory with several runs of one scenario is one row)",
				variantsMax)
		}
	}
	if len(groups) == 0 {
		return errors.New("no reports given; name the directories that simrun wrote with --out")
	}
	if err := out.Claim(); err != nil {
		return err
	}
	return a.showComparison(comparisonOf(groups), "compare", out, f)
}

func commonDirectory(a, b string) string {
	const separator = string(filepath.Separator)
	for !strings.HasPrefix(b+separator, a+separator) && a != filepath.Dir(a) {
		a = filepath.Dir(a)
	}
	return a
}

// settingColumnsMax is how many differing settings fit into the table.
const settingColumnsMax = 3

func comparisonOf(groups []*reportGroup) *reports.Comparison {
	c := &reports.Comparison{Title: groups[0].name}
	several := slices.ContainsFunc(groups, func(g *reportGroup) bool { return g.name != c.Title })
	paths, values := differingSettings(groups)
	if len(paths) > settingColumnsMax {
		c.Notes = append(c.Notes, fmt.Sprintf("The scenarios differ in %d settings, among them %s.", len(paths), strings.Join(paths[:settingColumnsMax], ", ")))
		paths = nil
	}
	if several {
		c.Title, c.Paths = "Several scenarios", []string{"name"}
	}
	c.Paths = append(c.Paths, paths...)
	for i, g := range groups {
		if several {
			g.variant.Values = []string{g.name}
		}
		for _, path := range paths {
			g.variant.Values = append(g.variant.Values, cmp.Or(values[i][path], "not set"))
		}
		c.Variants = append(c.Variants, g.variant)
	}
	return c
}

// differingSettings returns the paths whose values are not the same in all groups, and each
// group's values. It returns nothing if a group has no scenario that loads.
func differingSettings(groups []*reportGroup) (paths []string, values []map[string]string) {
	listed := map[string]bool{"name": true, "description": true, "seed": true, "runs": true} // not what is simulated
	for _, g := range groups {
		s, err := spec.Load([]byte(g.text), filepath.Join(g.firstDir, pool.FileScenario))
		if err != nil {
			return nil, nil
		}
		own := map[string]string{}
		for _, setting := range s.Settings() {
			own[setting.Path] = setting.Value
			if !listed[setting.Path] {
				listed[setting.Path], paths = true, append(paths, setting.Path)
			}
		}
		values = append(values, own)
	}
	return slices.DeleteFunc(paths, func(path string) bool {
		return !slices.ContainsFunc(values, func(own map[string]string) bool { return own[path] != values[0][path] })
	}), values
}

// pageLink returns the URL of a run's page relative to the directory from, or "" if there is none.
func pageLink(from, reportDir string) string {
	if from == "" || reportDir == "" {
		return ""
	}
	from, errFrom := filepath.Abs(from)
	page, errPage := filepath.Abs(filepath.Join(reportDir, reports.FilePage))
	relative, err := filepath.Rel(from, page)
	if errors.Join(errFrom, errPage, err) != nil {
		return ""
	}
	return (&url.URL{Path: filepath.ToSlash(relative)}).String()
}

// showComparison prints a comparison, and with --out writes it as NAME.html and NAME.jsonl.
func (a *App) showComparison(c *reports.Comparison, name string, out output.Dir, f *outputFlags) error {
	lines, err := c.JSONLines()
	if err != nil {
		return err
	}
	printText := func(format string, args ...any) {
		if f.format != "json" {
			a.print(format, args...)
		}
	}
	printText("%s", c.Text(a.color))
	if f.format == "json" {
		a.printData("%s", lines)
	}
	if f.out == "" {
		printText("\nAdd --out DIR for a page with plots.\n")
		return nil
	}
	page, err := c.HTML()
	if err != nil {
		return err
	}
	if err := out.Write(output.Content{Name: name + ".html", Data: page}, output.Content{Name: name + ".jsonl", Data: lines}); err != nil {
		return err
	}
	printText("\nPage           %s.html\n", filepath.Join(out.Path, name))
	return nil
}

// newCounter returns a function that prints a line of progress now and then.
func (a *App) newCounter(what string) func(done, total int) {
	last := time.Now()
	return func(done, total int) {
		if now := time.Now(); now.Sub(last) >= progressLines {
			last = now
			a.warn("simrun: %s %d of %d\n", what, done+1, total)
		}
	}
}
