package cli

import (
	"cmp"
	"fmt"
	"io"
	"runtime/debug"

	"github.com/windtunnel/windtunnel/cmd/internal/build"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
)

// job is one run of one scenario with one seed. It holds the scenario's text,
// because all processes must run the same one even if the file is edited.
type job struct {
	File   string `json:"file"` // as it was named on the command line
	Source []byte `json:"source"`
	Seed   uint64 `json:"seed"`
	Replay string `json:"replay"` // the command that repeats it
	// Args names the scenario on a command line, with its --set flags; "" means File alone.
	Args string `json:"args,omitempty"`
	// StopAtEvent ends the run after that many events; 0 is never.
	StopAtEvent uint64 `json:"stop_at_event,omitempty"`
	MaxMemory   int64  `json:"max_memory,omitempty"` // bytes; 0 is the default of a single run
	// TraceOnly makes a child write the full trace from TraceFrom on, instead of
	// messages.
	TraceOnly bool  `json:"trace_only,omitempty"`
	TraceFrom int64 `json:"trace_from,omitempty"` // virtual nanoseconds

	name     string // the scenario's
	scenario int    // index of the file, or of a sweep's variant
	out      string // directory for the report; "" is none
	// check, if not nil, may change a result before it is written. It returns a line to print.
	check func(*reports.Result) (note string)
}

// jobsOf lists the runs that the flags ask for, in order.
func jobsOf(all []loaded, f *runFlags) ([]job, error) {
	var jobs []job
	for index, one := range all {
		first, count := f.seedsOf(one.scenario)
		if first+count-1 < first {
			return nil, fmt.Errorf("%d seeds from %d would pass the last seed, 0xffffffffffffffff", count, first)
		}
		if uint64(len(jobs))+count > runsMax {
			return nil, fmt.Errorf("too many runs for one command; the limit is %d", runsMax)
		}
		for i := range count {
			jobs = append(jobs, job{
				File: one.name, Source: one.text, Seed: first + i, name: one.scenario.Name, scenario: index,
				Args: one.args(), Replay: fmt.Sprintf("simrun %s --seed %s", one.args(), reports.SeedText(first+i)),
			})
		}
	}
	return jobs, nil
}

// seedsOf returns the range of seeds that the flags select for a scenario.
func (f *runFlags) seedsOf(s *scenarios.Scenario) (first, count uint64) {
	first, count = uint64(s.Seed), f.runs.count
	if f.seed.given {
		first = f.seed.value
	}
	if f.runs.all {
		count = uint64(s.Runs)
	}
	return first, count
}

// shellQuote makes one word of any text for a POSIX shell.
func shellQuote(s string) string { return reports.ShellWord(s) }

// crash is a panic of a run: one of our own assertions.
type crash struct {
	what  string
	stack []byte
}

func (c *crash) Error() string { return "the simulator crashed: " + c.what }

// watcher observes a run in progress.
type watcher struct {
	progress func(Progress) // may be nil
	stopped  func() bool    // whether the run shall end early
	traceTo  io.Writer      // may be nil
}

// execute runs a job in this process.
func (a *App) execute(j *job, w watcher) (out *Outcome, err error) {
	s, err := scenarios.Load(j.Source, j.File)
	if err != nil {
		return nil, err
	}
	interrupted := false
	out, err = a.engage(s, Options{
		Seed:        j.Seed,
		TraceTo:     w.traceTo,
		StopAtEvent: j.StopAtEvent,
		MaxMemory:   j.MaxMemory,
		Progress: func(p Progress) bool {
			if w.progress != nil {
				w.progress(p)
			}
			interrupted = interrupted || w.stopped()
			return !interrupted
		},
	})
	if c, ok := err.(*crash); ok {
		r := failedResult(j, reports.Fail, fmt.Sprintf("%v; this is a bug in the simulator, please report it with the command below", c))
		r.Scenario = s.Name
		a.warn("simrun: %v (%s)\n%s", c, j.Replay, c.stack)
		out, err = &Outcome{Result: r}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", j.File, err)
	}
	r := out.Result
	r.File, r.Replay, r.Build = j.File, j.Replay, build.ID()
	r.SetSweeps(cmp.Or(j.Args, shellQuote(j.File)))
	r.Partial = r.Partial || interrupted
	r.CPUSeconds, r.PeakRSSBytes = cpuSeconds(), peakRSSBytes()
	return out, nil
}

// engage calls the engine and turns its panic into an error, so that one seed
// that breaks an assertion is reported as any other failing seed.
func (a *App) engage(s *scenarios.Scenario, o Options) (out *Outcome, err error) {
	defer func() {
		if p := recover(); p != nil {
			out, err = nil, &crash{fmt.Sprint(p), debug.Stack()}
		}
	}()
	o.MaxMemory = memoryFlag(o.MaxMemory).each(1)
	return a.Engine(s, o)
}

// failedResult stands for a run that left no result.
func failedResult(j *job, verdict reports.Verdict, why string) *reports.Result {
	return &reports.Result{
		Scenario: j.name, File: j.File, Seed: j.Seed, Replay: j.Replay, Verdict: verdict, Reasons: []string{why},
		Build: build.ID(),
	}
}
