// Package harness is what the maintainers' commands need to measure Apache Kafka: its JVMs, clients that put load on them, an
// append-only record of runs, and the comparison of those runs with simulations. It never decides what a command measures.
// A command that runs whole scenarios leaves their clusters and their load to package real.
package harness

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"runtime"
	"slices"
	"sync"
	"syscall"
)

// Command is the work of a command. Its arguments are those behind the flags.
type Command func(ctx context.Context, args []string) error

// Main parses the flags, and runs a command until it returns or is interrupted. It exits with 1 after an error.
func Main(name string, command Command) {
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := command(ctx, flag.Args())
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, name+":", err)
		os.Exit(1)
	}
}

// Progress prints a line that is no part of a command's result.
func Progress(text string) { fmt.Fprintln(os.Stderr, text) }

// Options are the flags that all calibrations have. A subject is what a calibration runs: a scenario or a set-up.
type Options struct {
	Runs, Jobs, Seeds int
	Machine, Keep     string
}

// DefineFlags takes the defaults of -runs and -jobs from the options.
func (o *Options) DefineFlags(subject string) {
	machine := fmt.Sprintf("%d cores, %s/%s", runtime.NumCPU(), runtime.GOOS, runtime.GOARCH)
	flag.IntVar(&o.Runs, "runs", o.Runs, "runs on Kafka to add for each "+subject+"; 0 uses only the stored runs")
	flag.IntVar(&o.Jobs, "jobs", o.Jobs, "runs on Kafka at a time, each with its own JVMs")
	flag.IntVar(&o.Seeds, "seeds", 20, "seeds to simulate for each "+subject+"; 0 only measures Kafka")
	flag.StringVar(&o.Machine, "machine", machine, "how the record describes this machine")
	flag.StringVar(&o.Keep, "keep", "", "keep the logs and the data of each run on Kafka in this existing `directory`")
}

// Check refuses counts that are out of range.
func (o *Options) Check() error {
	if o.Runs < 0 || o.Seeds < 0 || o.Jobs < 1 {
		return errors.New("-runs and -seeds are at least 0, and -jobs is at least 1")
	}
	return nil
}

// Choose returns the subjects with some names, or all if there are no names.
func Choose[Subject any](all []Subject, names []string, nameOf func(Subject) string) (chosen []Subject, err error) {
	if len(names) == 0 {
		return all, nil
	}
	for _, name := range names {
		i := slices.IndexFunc(all, func(s Subject) bool { return nameOf(s) == name })
		if i < 0 {
			return nil, fmt.Errorf("no calibration is named %q", name)
		}
		chosen = append(chosen, all[i])
	}
	return chosen, nil
}

// Measure runs the subjects in batches of o.Jobs, round after round, so that an interruption leaves about as many runs of each.
// run measures batch[i]. It calls awaitBatch between the start of its clusters and the start of its load, because a starting
// cluster takes every processor.
func Measure[Subject any](ctx context.Context, o *Options, all []Subject, run func(batch []Subject, i int, awaitBatch func()) error) error {
	var failed error
	for batch := range slices.Chunk(slices.Repeat(all, o.Runs), o.Jobs) {
		var started, done sync.WaitGroup
		started.Add(len(batch))
		errs := make([]error, len(batch))
		for i := range batch {
			done.Go(func() {
				markStarted := sync.OnceFunc(started.Done)
				defer markStarted()
				errs[i] = run(batch, i, func() {
					markStarted()
					started.Wait()
				})
			})
		}
		done.Wait()
		if ctx.Err() != nil {
			return errors.New("interrupted; the runs that had ended are stored")
		}
		failed = errors.Join(failed, errors.Join(errs...))
	}
	return failed
}

var modelName = regexp.MustCompile(`model name\s*: (.*)`)

// Processor returns the model of this machine's processor, or else its architecture.
func Processor() string {
	info, _ := os.ReadFile("/proc/cpuinfo") // only Linux has the file
	if m := modelName.FindSubmatch(info); m != nil {
		return string(m[1])
	}
	return runtime.GOARCH
}
