package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/windtunnel/windtunnel/advisor"
	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/system/memory"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/secret"
)

const checkHelp = `check runs the standard drills on a model of your cluster, such as a broker crash, a zone outage
and a rolling restart. It prints each weakness with its files, its lines and a tested cure.
It checks every cluster and environment of the files, production first.

PATH is whatever simrun import reads, and the current directory by default. It may also be one
scenario, whose timeline the drills replace. With --brokers it reads the live cluster,
and with --prometheus the peak load.
A log of a Java client or a broker, also as - for standard input, shows what really ran
and wins over the files. .windtunnel.yaml holds your answers to what the files leave open,
and the risks that you accept. --init drafts it.

Exit status: 0 without a risk, 1 with a risk, 2 bad input, 3 if the result depends on an
assumption or a run was inconclusive. Ctrl-C prints the results so far.`

const checkSeedsMax = 1000

type checkFlags struct {
	outputFlags
	againstFlags
	input     importFlags
	drills    []string
	drafts    bool
	show      string
	maxStall  time.Duration
	seed      seedFlag
	runs      int
	jobs      jobsFlag
	risksOnly bool
	improve   bool
	all       bool
	details   bool
	noCache   bool
	baseline  pathFlag
	patch     pathFlag
}

func (a *App) checkCommand() *cobra.Command {
	f := checkFlags{outputFlags: outputFlags{format: "text"}, jobs: defaultJobs()}
	cmd := &cobra.Command{
		Use:   "check [PATH...]",
		Short: "Find what breaks a cluster, from its configuration files or its running brokers",
		Long:  checkHelp,
		Example: "  simrun check\n  simrun check --init\n  simrun check infra/kafka services/billing --max-stall 15s\n" +
			"  kubectl logs POD | simrun check . -\n  simrun check --brokers localhost:9092\n  simrun check --show zone-power-loss > drill.yaml",
		RunE: func(cmd *cobra.Command, paths []string) error { return a.runCheck(cmd, &f, paths) },
	}
	set := cmd.Flags()
	set.SortFlags = false
	set.BoolVar(&f.drafts, "init", false, "draft .windtunnel.yaml with the questions that decide the verdict; on a terminal, ask them")
	set.StringArrayVar(&f.input.given, "given", nil,
		"supply a value that your files do not state, as `KEY=VALUE`, such as zones=3 (repeatable)")
	set.Var((*quantity.DurationFlag)(&f.maxStall), "max-stall", "report a risk if writes or reads stop for longer than this")
	set.StringSliceVar(&f.drills, "drill", nil, "run only the drill with this `name`; a file name adds that file's drills (repeatable)")
	set.StringVar(&f.show, "show", "", "print a scenario that replays the worst run of the drill with this `name`")
	f.addAgainst(set, "with `kafka`: run the drill behind each risk on Apache Kafka, without and with its cure")
	f.addTime(set)
	set.BoolVar(&f.risksOnly, "risks-only", false, "do not search for improvements")
	set.BoolVar(&f.improve, "improve", false, "search thoroughly for improvements, and put them into the patch too")
	set.BoolVar(&f.all, "all", false, "lift the limit of work: check and cure every cluster, however long that takes")
	set.BoolVar(&f.details, "details", false, "print the table of drills, each edit, and every assumption")
	set.BoolVar(&f.noCache, "no-cache", false, "neither read nor keep the results of runs in the user's cache directory")
	set.Var(&f.seed, "seed", "the first seed, decimal or 0x hexadecimal (default: 1, or the scenario's seed)")
	set.IntVar(&f.runs, "runs", advisor.DefaultSeeds,
		"the `number` of seeds for each drill and each cure; without this flag, a drill stops at its first risk")
	set.Var(&f.jobs, "jobs", "how many runs at a time")
	set.Var(&f.patch, "patch", "write the cures into this `file`, for git apply")
	set.Var(&f.baseline, "baseline", "fail only for risks that are new or worse since the earlier check saved in this `directory`")
	set.VarP((*pathFlag)(&f.out), "out", "o", "write HTML, Markdown, JUnit, SARIF and JSON into this `directory`")
	set.Var(&f.format, "format", "print text or json")
	set.BoolVarP(&f.quiet, "quiet", "q", false, "no progress")
	f.input.addTo(set)
	return cmd
}

func (a *App) runCheck(cmd *cobra.Command, f *checkFlags, paths []string) error {
	if err := cmp.Or(f.validate(), f.checkKafkaTime(), a.checkAgainst(&f.againstFlags)); err != nil {
		return err
	}
	if f.baseline != "" { // a check that replaced its baseline would accept every risk the next time
		a.noteInput(filepath.Join(string(f.baseline), "check.json"))
	}
	if err := cmp.Or(a.outDir(f.out, output.Check).Check(), a.patchFile(f.patch).Check()); err != nil {
		return err
	}
	memory.ExpectShortRuns()
	if f.drafts && (slices.ContainsFunc(paths, namesScenario) || len(paths) == 0 && f.input.wantsLive()) {
		return errors.New("--init asks about the files of a repository; name its directory")
	}
	if f.drafts {
		return a.runInit(cmd, f, paths)
	}
	_, err := a.checkOnce(cmd, f, paths)
	return err
}

// checkOnce prints its report, unless that is for --init. It returns no report for --show.
func (a *App) checkOnce(cmd *cobra.Command, f *checkFlags, paths []string) (*advisor.TreeReport, error) {
	if err := f.input.findRepository(paths); err != nil {
		return nil, err
	}
	f.input.repository.CoversMore = f.input.repository.CoversMore || len(f.drills) > 0
	f.input.repository.OnlyCountsQuestions = !f.drafts
	status := a.newStatusLine(&f.outputFlags)
	f.input.status, f.input.readsAll = status, f.all
	options := f.options(cmd)
	options.Options = a.searchOptions(f.seed, f.jobs, status)
	if !f.noCache {
		options.Cache = a.CacheDir
	}
	printer := &checkPrinter{app: a, flags: f, status: status}
	printer.listenTo(&options)
	onKafka := &checkOnKafka{app: a, flags: f, status: status}
	if f.against == againstKafka {
		options.Kafka = onKafka
	}
	check, err := advisor.NewCheck(options)
	if err != nil {
		return nil, err
	}
	tree, first, err := a.loadClusters(cmd, &f.input, paths)
	if err != nil {
		return nil, err
	}
	ctx, done := a.watchSearch()
	defer done()
	onKafka.ctx = ctx
	if f.show != "" {
		if len(tree.Deployments) == 0 {
			return nil, errors.New("--show needs a cluster, and the files have only one for development; select it with --cluster")
		}
		text, err := check.WorstRun(ctx, first.text, first.name, f.show)
		status.say("")
		a.printData("%s", text)
		return nil, err
	}
	if f.format == "text" {
		a.printLoadSummary(tree)
	}
	if !f.drafts {
		if err := a.outDir(f.out, output.Check).Claim(); err != nil {
			return nil, err
		}
	}
	printer.setCommand(a.checkCommandLine(cmd, f, paths)+first.flags, len(tree.Deployments))
	report, err := check.RunEach(ctx, tree, first.name)
	status.say("")
	if err != nil || f.drafts {
		return report, err
	}
	a.status = statusOf(report.Verdict)
	return report, printer.publish(ctx, report)
}

// validate checks the flags before any work is done.
func (f *checkFlags) validate() error {
	switch {
	case f.runs < 1 || f.runs > checkSeedsMax:
		return fmt.Errorf("--runs must be a number from 1 to %d", checkSeedsMax)
	case f.show != "" && f.patch != "":
		return errors.New("--show does not search for cures, so there is no patch to write; leave out --show or --patch")
	case f.drafts && (f.show+f.out != "" || f.patch+f.baseline != "" || f.format != "text" || f.input.ignoresRepository):
		return errors.New("--init only writes .windtunnel.yaml; leave out --show, --out, --patch, --baseline, --format and --no-config")
	case f.against != "" && f.against != againstKafka:
		return errors.New("check confirms risks only on Apache Kafka; write --against kafka")
	case f.against != "" && (f.drafts || f.show != ""):
		return errors.New("--init and --show confirm no risk; leave out --against")
	case f.improve && f.risksOnly:
		return errors.New("--risks-only finds no improvement for --improve; leave out one of them")
	case f.maxStall < 0:
		return errors.New("--max-stall must be a positive time, such as 15s")
	}
	return nil
}

func (f *checkFlags) options(cmd *cobra.Command) advisor.CheckOptions {
	given := cmd.Flags().Changed
	o := advisor.CheckOptions{
		Drills: f.drills, Given: f.input.given, MaxStall: f.maxStall, RisksOnly: f.risksOnly || f.drafts, Improve: f.improve,
		Baseline: string(f.baseline), Repository: f.input.repository,
		Exact: given("fast") || given("exact") || given("scale"), Variables: f.input.variableValues(), All: f.all, Today: time.Now(),
	}
	if given("runs") {
		o.Seeds = f.runs
	}
	if f.show != "" { // so that a wrong name is refused before the import
		o.Drills = append(slices.Clone(f.drills), f.show)
	}
	return o
}

// loadClusters loads a single scenario, or else imports each cluster of the paths. It also returns the first scenario.
func (a *App) loadClusters(cmd *cobra.Command, f *importFlags, paths []string) (tree *importer.Tree, first loaded, err error) {
	live := f.measuresLoad()
	if i := slices.IndexFunc(paths, namesScenario); i >= 0 {
		if len(paths) > 1 || live {
			return nil, first, fmt.Errorf("%s is a scenario; check it by itself, without other paths, metrics or a live cluster", paths[i])
		}
		first, err = a.load(paths[0])
		return &importer.Tree{Deployments: []importer.Deployment{{Scenario: first.text}}}, first, err
	}
	if tree, err = a.importClusters(cmd, f, paths); err != nil {
		return nil, first, err
	}
	if err := advisor.ApplyRepository(f.repository, tree, f.given); err != nil {
		return nil, first, err
	}
	for i, d := range slices.Backward(tree.Deployments) {
		if first, err = a.scenarioFlags.apply(source{name: "the imported scenario", text: d.Scenario}); err != nil {
			return nil, first, err
		}
		tree.Deployments[i].Scenario = first.text
	}
	return tree, first, nil
}

func (a *App) importClusters(cmd *cobra.Command, f *importFlags, paths []string) (*importer.Tree, error) {
	if f.wantsLive() {
		cluster, err := a.readCluster(cmd, f, paths)
		if err != nil {
			return nil, err
		}
		tree := &importer.Tree{Deployments: []importer.Deployment{cluster.Deployment()}}
		return tree, tree.Deployments[0].SetScenario(cluster)
	}
	query, err := f.metricsQuery(time.Now())
	if err != nil {
		return nil, err
	}
	options, err := a.importOptions(cmd, f)
	if err != nil {
		return nil, err
	}
	namesFiles := len(paths) > 0 || f.cluster != ""
	if len(paths) == 0 {
		paths = []string{"."}
	}
	options.ReadsAll = f.readsAll
	defer f.status.say("")
	tree, err := f.readTree(paths, options)
	if query != nil && !namesFiles && importer.LacksKafka(err) {
		tree, err = &importer.Tree{}, nil
	}
	if err != nil || query == nil {
		return tree, err
	}
	return tree, a.addMetrics(cmd, f, tree, query)
}

func namesScenario(path string) bool {
	info, err := os.Stat(path)
	if err != nil {
		return slices.Contains(builtInNames(""), path)
	}
	if !info.Mode().IsRegular() { // a pipe can be read only once
		return false
	}
	text, err := readBounded(path)
	return err == nil && importer.IsScenario(path, text)
}

// checkCommandLine repeats the paths and the flags that decide the result.
func (a *App) checkCommandLine(cmd *cobra.Command, f *checkFlags, paths []string) string {
	words := []string{"simrun check"}
	for _, path := range paths {
		words = append(words, shellQuote(path))
	}
	return strings.Join(append(words, f.input.repeatedFlags(cmd, "cluster")...), " ")
}

// repeatedFlags returns the flags that decide the result, and one more. Dots stand for a value that may be a secret.
func (f *importFlags) repeatedFlags(cmd *cobra.Command, more string) (words []string) {
	repeated := []string{"given", "max-stall", "drill", "seed", "runs", more, "spring-profile", "brokers", "profile", "command-config"}
	repeated = append(repeated, "since", "until", "prometheus-select", "prometheus-config")
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		values := []string{flag.Value.String()}
		if list, isList := flag.Value.(pflag.SliceValue); isList {
			values = list.GetSlice()
		}
		for _, value := range values {
			switch name, text, _ := strings.Cut(value, "="); {
			case slices.Contains(repeated, flag.Name), flag.Name == "var" && secret.IsPlain(name, text):
				words = append(words, "--"+flag.Name, shellQuote(value))
			case flag.Name == "prometheus" && isPlainURL(value):
				words = append(words, "--prometheus", shellQuote(value))
			case flag.Name == "var":
				words = append(words, "--var", shellQuote(name+"=..."))
			case f.live.Lookup(flag.Name) != nil, flag.Name == "prometheus":
				words = append(words, "--"+flag.Name+"=...")
			}
		}
	})
	return words
}
