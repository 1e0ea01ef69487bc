package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/internal/run/program/command"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/build"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/secret"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/reports/document"
	"github.com/windtunnel/windtunnel/scenarios/pool"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// execFlags are those of exec; each of its paths may be left out.
type execFlags struct {
	againstFlags
	searchFlags
	zone, out string
	seed      seedFlag
	runs      runsFlag
	jobs      jobsFlag // 0: as the machine allows
	drills    drillFlags

	needsVirtualTime string // names the flags that rule out real time, with their verb
}

const execHelp = `exec starts the scenario's cluster, runs your program against it, and injects the timeline's faults.
It watches the program's connections, and reads the topics back at the end. It reports the records that the program
lost, stored twice, reordered, skipped or fetched again. Lost and skipped records fail the run.
On Linux the program runs in virtual time: a wait costs nothing, and a seed repeats the run. Otherwise exec says why not.

With --from and --to instead of FILE, exec runs standard drills. They kill the program at each step of its work, hold its
writes, pause and add instances, and crash leaders. docs/appendix/drills.md lists them.

The timeline begins when the program is ready, and the run ends when it exits. If the scenario has a program section,
simrun also stops the program once the duration is over and its work is done. A program that is stuck fails the run.

Your program gets these variables:
  KAFKA_BOOTSTRAP_SERVERS, KAFKA_URL  the brokers; with several clusters, those of the first
  KAFKA_BOOTSTRAP_SERVERS_NAME        the brokers of each of several clusters, with its name in capitals
  SCHEMA_REGISTRY_URL                 a schema registry with Confluent's API, unless the variable is already set
  PORT                                a free port, if the URL of --from has {port}
  SIMRUN_PROCESSED                    a file; append "topic partition offset" for each record that is processed
  SIMRUN_SENT                         a file; append "topic value" for each record that counts as sent
  SIMRUN_DIR                          a new directory for the program's own files, which lasts through restarts
  SIMRUN_INSTANCE                     the number of this instance, from 1
  SIMRUN_SEED                         the run's seed
  SIMRUN_EVENTS                       a URL; POST an event without "at" to inject it, DELETE /NUMBER to heal it

Exit status: 0 pass, 1 a check failed or the program exited with an error, 2 bad input, 3 inconclusive, for example
because a fault had no effect.`

func (a *App) execCommand() *cobra.Command {
	f := execFlags{runs: runsFlag{count: 1}}
	cmd := &cobra.Command{
		Use:   "exec [flags] [FILE] -- COMMAND [ARGUMENT...]",
		Short: "Test your own program, in any language, under faults",
		Long:  execHelp,
		Example: "  simrun exec --from orders --to invoices -- python service.py\n" +
			"  simrun exec --from 'http://127.0.0.1:{port}/orders' --to invoices -- python api.py\n" +
			"  simrun exec --from orders --results-from 'psql -c \"select id from invoices\"' -- python sink.py\n" +
			"  simrun exec billing.yaml -- python consumer.py\n" +
			"  simrun exec --runs 20 billing.yaml -- sh -c 'my-consumer --brokers $KAFKA_BOOTSTRAP_SERVERS'\n" +
			"  simrun exec zone-failure-quick -- go test ./integration/...",
		Args: func(cmd *cobra.Command, args []string) error {
			drills := len(f.drills.given(&a.secrets))+len(f.drills.names) > 0
			switch files := cmd.ArgsLenAtDash(); {
			case files == 1 && drills:
				return errors.New("a scenario file replaces --from, --to and the other flags of the drills; give only one of the two")
			case files == len(args), files != 1 && (files != 0 || !drills):
				return errors.New("exec takes a scenario or topics and, after --, a command: " +
					"simrun exec FILE -- COMMAND, or simrun exec --from TOPIC --to TOPIC -- COMMAND")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.checkSearch(cmd.ArgsLenAtDash() > 0); err != nil {
				return err
			}
			if cmd.ArgsLenAtDash() == 0 {
				return a.inBestTime(&f, func() error { return a.execDrills(args, &f) })
			}
			one, err := a.load(args[0])
			if err != nil {
				return err
			}
			return a.inBestTime(&f, func() error { return a.exec(one, args[1:], &f) })
		},
	}
	set := cmd.Flags()
	set.SortFlags = false
	f.drills.addTo(set)
	set.Var(&f.seed, "seed", "the first seed; a seed picks the random times and targets of faults (default: the scenario's)")
	set.Var(&f.runs, "runs", "how many consecutive seeds to run; 'all' uses the value of 'runs' in the scenario file")
	set.Var(&f.jobs, "jobs",
		"the number of runs at a time (default: as many as the cores allow, or 1 if the runs would share a port or a database)")
	set.StringVar(&f.time, "time", "", "the `kind` of time: virtual or real (default: virtual wherever that works)")
	f.addSearch(set)
	set.StringVar(&f.zone, "zone", "", "the `zone` in which your program runs (default: the scenario's first)")
	f.addAgainst(set, "the brokers to start: brokerd (the default), or kafka for Apache Kafka")
	set.Var((*pathFlag)(&f.brokerd), "brokerd", "the path of the broker binary, `brokerd` (default: the broker built into simrun)")
	set.VarP((*pathFlag)(&f.out), "out", "o", "write the report and the brokers' data and logs into this `directory`, with a subdirectory for each of several runs")
	return cmd
}

func (a *App) newExecution(one loaded, words []string, f *execFlags) (*execution, error) {
	s := one.scenario
	if f.zone != "" && !slices.Contains(s.Cluster.Zones, f.zone) {
		return nil, fmt.Errorf("--zone %s: the zones of %s are %s", f.zone, one.name, strings.Join(s.Cluster.Zones, ", "))
	}
	var clusters []string
	for i := range s.Clusters {
		clusters = append(clusters, s.Clusters[i].Name)
	}
	if err := cmp.Or(command.CheckClusterVariables(clusters), a.checkAgainst(&f.againstFlags)); err != nil {
		return nil, err
	}
	if _, err := exec.LookPath(words[0]); err != nil {
		return nil, err
	}
	a.secrets.AddText(string(one.text))
	if err := a.checkTime(s, f); err != nil {
		return nil, err
	}
	x := &execution{app: a, one: one, command: words, flags: f, schedule: f.scheduleFor(s)}
	x.first, x.runs = uint64(s.Seed), f.runs.count
	if f.seed.given {
		x.first = f.seed.value
	}
	if f.runs.all {
		x.runs = uint64(s.Runs)
	}
	return x, nil
}

func (a *App) exec(one loaded, words []string, f *execFlags) error {
	x, err := a.newExecution(one, words, f)
	if err != nil {
		return err
	}
	out := a.outDir(f.out, output.Parent)
	dirs := []output.Dir{out.Child(".", output.RealRun)}
	if x.runs > 1 {
		dirs = nil
		for i := range x.runs {
			dirs = append(dirs, out.Child(fmt.Sprintf("%s-%d", one.scenario.Name, x.first+i), output.RealRun))
		}
	}
	if err := out.Claim(dirs...); err != nil {
		return err
	}
	a.stop = watchInterrupt(a.Stderr)
	defer a.stop.close()
	ctx, cancel := a.stop.context()
	defer cancel()
	x.sideBySide = x.runs > 1 && x.schedule.most > 1
	err = x.schedule.each(ctx, x.runs, func(i uint64) error { return x.runSeed(ctx, x.first+i, dirs[i]) })
	a.print("%s", x.seeds.text())
	if err != nil {
		return fmt.Errorf("%s: %w", one.name, err)
	}
	if x.sideBySide && !f.isVirtual() && x.all.Verdict() != reports.Pass {
		a.print("Several runs executed at the same time. If your program uses a fixed port, file or database, add --jobs 1.\n")
	}
	a.status = statusOf(x.all.Verdict())
	return nil
}

// execution is the runs of one simrun exec.
type execution struct {
	app         *App
	one         loaded
	command     []string
	flags       *execFlags
	schedule    execSchedule
	sideBySide  bool
	hasRunTwice atomic.Bool // only the first failure does
	first, runs uint64      // the first seed, and the number of seeds

	mu    sync.Mutex // also of the terminal
	all   reports.Summary
	seeds execSeeds
}

// runSeed runs the program with one seed, and prints and writes the result.
func (x *execution) runSeed(ctx context.Context, seed uint64, dir output.Dir) error {
	a := x.app
	run := programRun{loaded: x.one, seed: seed, dir: dir, stdin: a.Stdin, stdout: a.Stdout, stderr: a.Stderr}
	run.replay = x.replay(x.one.args(), seed)
	label := "seed " + reports.SeedText(seed) + " | "
	stdout, stderr := &labelledLines{mu: &x.mu, to: a.Stdout, label: label}, &labelledLines{mu: &x.mu, to: a.Stderr, label: label}
	if x.sideBySide {
		run.stdin, run.stdout, run.stderr = nil, stdout, stderr
	}
	run.progress = func(text string) { _, _ = fmt.Fprintf(run.stderr, "simrun: %s\n", text) }
	res, err := x.runProgram(ctx, run)
	repeats := ""
	if err == nil && res.Verdict == reports.Fail && x.flags.isVirtual() && !x.hasRunTwice.Swap(true) {
		run.progress("running this seed a second time")
		repeats = x.runAgain(ctx, x.one, res) + "\n"
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	stdout.flush()
	stderr.flush()
	if res != nil {
		a.print("%s%s", reports.Text(res, a.color), repeats)
		x.all.Add(res, "")
		x.seeds.add(res)
	}
	return err
}

// runAgain runs a failure in virtual time a second time, and says whether it repeats. That run leaves no file.
func (x *execution) runAgain(ctx context.Context, one loaded, first *reports.Result) string {
	const cannot = "A second run was not possible: "
	dir, err := os.MkdirTemp("", "windtunnel-again-")
	if err != nil {
		return cannot + err.Error()
	}
	defer func() { _ = os.RemoveAll(dir) }() // a leftover does no harm
	run := programRun{loaded: one, seed: first.Seed, dir: output.Dir{Path: dir, Kind: output.RealRun}, stdout: io.Discard, stderr: io.Discard}
	second, err := x.runProgram(ctx, run)
	switch {
	case err != nil:
		return cannot + err.Error()
	case second.TraceHash != first.TraceHash:
		return "The second run was different, so the program depends on something outside the run, such as a file."
	}
	return "The second run repeated every byte."
}

// programRun is one run of the program on a cluster of its own.
type programRun struct {
	loaded
	seed           uint64
	dir            output.Dir // for the report and the cluster; its path may be empty
	replay         string
	stdin          io.Reader
	stdout, stderr io.Writer
	progress       func(text string) // may be nil
}

// runProgram returns the result even if its report could not be written.
func (x *execution) runProgram(ctx context.Context, run programRun) (*reports.Result, error) {
	s := run.scenario
	program := &command.Program{
		Secrets: &x.app.secrets, Command: x.command, Seed: run.seed, Stdin: run.stdin, Stdout: run.stdout, Stderr: run.stderr,
		IsSupervised: supervises(s), KeepsOutput: supervises(s) || run.dir.Path != "",
	}
	if s.Program != nil {
		program.Settings = *s.Program
	}
	o := x.flags.worldOptions(run.progress)
	o.Seed = run.seed
	o.Guest = &Guest{Zone: cmp.Or(x.flags.zone, s.Cluster.Zones[0]), Run: program.Run, Verify: program.Verify, Shell: program.Shell}
	o.Guest.Serve, o.VirtualTime = program.Serve, x.flags.isVirtual()
	res, err := x.app.runInWorld(ctx, s, o, run.dir)
	if err != nil {
		return nil, err
	}
	res.File, res.Seed, res.Build, res.Replay = run.name, run.seed, build.ID(), run.replay
	if !res.InLockstep() {
		res.Description = strings.TrimSpace(res.Description + " The seed repeats the fault schedule, but real runs do not repeat bit for bit.")
	}
	secret.HideInFields(&x.app.secrets, res)
	if run.dir.Path == "" {
		return res, nil
	}
	text := spec.WithoutSecrets(run.text, &x.app.secrets)
	return res, pool.WriteReport(run.dir.Path, &pool.Job{Source: text}, &runner.Outcome{Result: res})
}

// replay is the command that runs a seed again.
func (x *execution) replay(arguments string, seed uint64) string {
	text := "simrun exec " + arguments + x.flags.againstText() + x.flags.timeText()
	if x.flags.zone != "" {
		text += " --zone " + shellQuote(x.flags.zone)
	}
	if seed != uint64(x.one.scenario.Seed) {
		text += " --seed " + reports.SeedText(seed)
	}
	text += " --"
	for _, word := range x.app.secrets.HideArguments(x.command) {
		text += " " + shellQuote(word)
	}
	return text
}

// execSeeds is the closing table of several runs. It counts by verdict and by what was found in the program.
type execSeeds struct {
	runs  int
	names []string // in the order in which they first appeared
	seeds map[string][]uint64
}

// execSeedsMax is how many seeds a row lists.
const execSeedsMax = 8

func (t *execSeeds) add(res *reports.Result) {
	names := []string{string(res.Verdict)}
	if res.Program != nil {
		for _, f := range res.Program.Findings {
			names = append(names, "found: "+strings.ReplaceAll(string(f.Kind), "_", " "))
		}
	}
	if t.runs++; t.seeds == nil {
		t.seeds = map[string][]uint64{}
	}
	for i, name := range names {
		if t.seeds[name] == nil {
			t.names = append(t.names, name)
		}
		if !slices.Contains(names[:i], name) {
			t.seeds[name] = append(t.seeds[name], res.Seed)
		}
	}
}

func (t *execSeeds) text() string {
	if t.runs < 2 {
		return ""
	}
	table := &document.Table{Columns: []document.Column{{IsFigure: true, Min: 4}, {Min: 33}, {}}}
	for _, name := range t.names {
		var seeds []string
		for _, seed := range slices.Sorted(slices.Values(t.seeds[name])) {
			seeds = append(seeds, reports.SeedText(seed))
		}
		if len(seeds) > execSeedsMax {
			seeds = append(slices.Clip(seeds[:execSeedsMax]), fmt.Sprintf("and %d more", len(seeds)-execSeedsMax))
		}
		table.Row(document.Cells(fmt.Sprint(len(t.seeds[name])), name, "seeds "+strings.Join(seeds, " "))...)
	}
	d := new(document.Document)
	d.Open(document.Section{Title: plural.Of(t.runs, "run"), Indent: 2}).Add(table)
	return d.Text(false)
}

// supervises reports whether a scenario starts, stops or hits the program.
func supervises(s *spec.Scenario) bool {
	return s.Program != nil || slices.ContainsFunc(s.Timeline, func(e spec.Event) bool { return s.IsProgram(&e.Target) })
}
