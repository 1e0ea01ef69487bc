package cli

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/scenarios/pool"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// run is the command without a subcommand. It checks all input before the first run starts.
func (a *App) run(files []string, f *runFlags) error {
	all, err := a.loadAll(files)
	if err != nil {
		return err
	}
	if f.deployment.url != "" {
		return a.rehearse(all, f)
	}
	if err := f.deployment.checkUnused(); err != nil {
		return err
	}
	switch {
	case f.real && f.time == timeVirtual:
		return errors.New("--real cannot be used with --time virtual; leave out one of the two flags")
	case f.real && f.against == againstKafka:
		f.time = timeReal
	}
	if f.kafka, err = a.virtualKafka(&f.againstFlags, f.quiet, all...); err != nil {
		return err
	}
	switch f.real = f.real || f.against != "" || f.kafkaHome != ""; {
	case f.kafka != nil:
		f.experiments = 0 // they would run on Windtunnel's broker
	case f.real && f.shard.Count > 0:
		return errors.New("--shard cannot be used with --real; give each machine its own scenario files instead")
	case f.real:
		return a.runReal(all, f)
	case f.brokerd != "":
		return errors.New("--brokerd needs --real")
	}
	for _, one := range all {
		if a.warnOfMemory(one, f.maxMemory); f.kafka == nil && gainsByFast(one, time.Minute) {
			a.warn("%s: a run takes about %s; %s\n", one.name, roughTime(runner.Estimate(one.scenario).CPU), fastHint)
		}
	}
	jobs, err := jobsOf(all, f)
	if err != nil {
		return err
	}
	if err := f.checkConflicts(len(jobs)); err != nil {
		return err
	}
	if err := placeReports(jobs, f.out); err != nil {
		return err
	}
	if f.shard.Count > 0 {
		return a.runShard(jobs, shardHeader(kindRuns, all, f, len(jobs)), f, output.Runs)
	}
	return a.runJobs(jobs, f, a.newPrinter(&f.outputFlags, jobs), nil)
}

// checkConflicts reports flags that contradict each other.
func (f *runFlags) checkConflicts(runs int) error {
	for _, one := range []struct{ name, value string }{
		{"--trace", f.trace}, {"--cpuprofile", f.cpuProfile}, {"--memprofile", f.memProfile},
	} {
		switch {
		case one.value == "":
		case runs > 1:
			return fmt.Errorf("%s needs a single run, not %d: give one file, one --seed and no --runs", one.name, runs)
		case f.verify:
			return fmt.Errorf("%s cannot be used with --verify, which runs each seed twice", one.name)
		case f.shard.Count > 0:
			return fmt.Errorf("%s cannot be used with --shard", one.name)
		}
	}
	return nil
}

// runJobs runs the jobs, passes their results to the sink in order and sets the exit status.
// share is nil unless the jobs are a shard.
func (a *App) runJobs(jobs []pool.Job, f *runFlags, results sink, share *pool.Share) error {
	if len(jobs) == 1 && !f.verify && share == nil {
		return a.runOne(jobs, f, results, nil)
	}
	if share == nil { // a shard has other shards beside it, and runShard has checked its directories
		if err := results.directory().Claim(a.reportsOf(jobs)...); err != nil {
			return err
		}
	}
	a.stop = watchInterrupt(a.Stderr)
	defer a.stop.close()
	show := a.newDisplay(&f.outputFlags, jobs)
	batch := pool.Batch{Jobs: jobs, Verify: f.verify, Share: share, Progress: show.progress, Each: func(i int, done pool.Finished) {
		show.ended(i)
		results.add(i, done)
	}}
	a.status = results.close(a.newPool(f).Run(batch))
	return nil
}

// runOne runs a single job in this process, where it can be traced and profiled. check may be nil.
func (a *App) runOne(jobs []pool.Job, f *runFlags, results sink, check pool.Check) error {
	record := a.newRecording(&f.outputFlags)
	if err := record.check(); err != nil {
		return err
	}
	if err := results.directory().Claim(a.reportsOf(jobs)...); err != nil {
		return err
	}
	a.stop = watchInterrupt(a.Stderr)
	defer a.stop.close()
	if err := record.start(); err != nil {
		return err
	}
	show := a.newDisplay(&f.outputFlags, jobs)
	watcher := pool.Watcher{Progress: func(p pool.Progress) { show.progress(0, p) }, Check: check}
	if f.experiments > 0 && f.cpuProfile == "" && f.memProfile == "" {
		p, prints := results.(*printer)
		isPlainRun := prints && check == nil // a check may change the verdict
		watcher.Experiment = a.experimentsOn(&jobs[0], f, show, isPlainRun && !f.quiet && !f.runs.given)
		if isPlainRun {
			watcher.Experiment = p.afterVerdict(show, watcher.Experiment)
		}
	}
	if record.trace != nil { // a nil *bufio.Writer would not be a nil Writer
		watcher.TraceTo = record.trace
	}
	done := a.newPool(f).RunHere(a.Engine, &jobs[0], watcher)
	done.Err = errors.Join(done.Err, record.finish())
	show.ended(0)
	results.add(0, done)
	a.status = results.close(0)
	return nil
}

func (a *App) newPool(f *runFlags) *pool.Pool {
	return &pool.Pool{Processes: int(f.jobs), MaxMemory: int64(f.maxMemory), Stop: a.stop.first, Stderr: a.Stderr}
}

func (a *App) childCommand() *cobra.Command {
	return &cobra.Command{
		Use:    pool.ChildCommand,
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE:   func(*cobra.Command, []string) error { return pool.Serve(a.Engine, a.Stdin, a.Stdout, a.Stderr) },
	}
}
