package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
)

// run is the command without a subcommand. It checks all input before the first run starts.
func (a *App) run(files []string, f *runFlags) error {
	all, err := a.loadAll(files)
	if err != nil {
		return err
	}
	switch {
	case f.real && f.shard.Count > 0:
		return errors.New("--shard cannot be used with --real")
	case f.real:
		return a.runReal(all, f)
	case f.against != "" || f.kafkaHome != "":
		return errors.New("--against and --kafka-home need --real: write --real --against kafka")
	case f.brokerd != "":
		return errors.New("--brokerd needs --real")
	}
	for _, one := range all {
		a.warnOfMemory(one, f.maxMemory.each(1))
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
		return a.runShard(jobs, shardHeader(kindRuns, all, f, len(jobs)), f)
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
// journal is nil unless the jobs are a shard.
func (a *App) runJobs(jobs []job, f *runFlags, results sink, journal *runJournal) error {
	if err := probeDirectory(f.out); err != nil {
		return err
	}
	f.limitMemory(jobs)
	a.stop = watchInterrupt(a.Stderr)
	defer a.stop.close()
	show := a.newDisplay(&f.outputFlags, jobs)
	each := func(i int, done finished) {
		show.ended(i)
		results.add(i, done)
	}
	if len(jobs) == 1 && !f.verify && journal == nil {
		record, err := startRecording(&f.outputFlags)
		if err != nil {
			return err
		}
		each(0, a.runHere(&jobs[0], record, show.watch(0)))
		a.status = results.close(0)
		return nil
	}
	parallel := int(f.jobs)
	one := func(i int) finished { return a.runInChild(&jobs[i], procsEach(parallel, len(jobs)), show.watch(i)) }
	if f.verify {
		// A pair takes two processes at a time, unless only one is allowed.
		pair := parallel > 1
		if pair {
			parallel /= 2
		}
		one = func(i int) finished { return a.runTwice(&jobs[i], pair, show.watch(i)) }
	}
	if journal != nil {
		one = journal.wrap(one)
	}
	a.status = results.close(a.inOrder(jobs, parallel, one, each))
	return nil
}

// procsEach divides the processors among child processes, unless the user has set GOMAXPROCS.
// A run has one thread; more only help its garbage collector.
func procsEach(parallel, jobs int) int {
	if os.Getenv("GOMAXPROCS") != "" {
		return 0
	}
	return max(1, runtime.NumCPU()/min(parallel, jobs))
}

// runHere runs a job in this process.
func (a *App) runHere(j *job, record *recording, progress func(childProgress)) finished {
	var traceTo io.Writer // a nil *bufio.Writer would not be a nil Writer
	if record.trace != nil {
		traceTo = record.trace
	}
	out, err := a.execute(j, watcher{
		stopped:  a.stop.stopped,
		progress: func(p Progress) { progress(childProgress{p, cpuSeconds()}) },
		traceTo:  traceTo,
	})
	err = errors.Join(err, record.finish())
	if out == nil {
		return finished{err: err}
	}
	note := ""
	if j.check != nil {
		note = j.check(out.Result)
	}
	if j.out != "" {
		err = errors.Join(err, writeReport(j.out, j, out))
	}
	return finished{result: out.Result, note: note, err: err}
}
