// Package advisor finds out by experiment what is wrong with a scenario, and which changes help.
//
//   - A [Check] runs the standard drills on a cluster, and finds each weakness and a tested cure.
//   - [Fix] finds the smallest change of settings with which a scenario passes.
//   - [Limit] finds the value of one key at which a scenario stops passing.
//   - [Size] finds the cheapest cluster that carries a load.
//   - [Explain] tests the causes of a run that has failed.
//   - [ProgramDrills] has the drills for a program of your own, and their report.
//
// A scenario is given as its text and the name of its file, as for [spec.Load]. All simulations run in this process.
// When the context ends, the work stops early, and its report has what is known by then.
package advisor

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"runtime"

	"github.com/windtunnel/windtunnel/advisor/internal/advice"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/memory"
	"github.com/windtunnel/windtunnel/scenarios/pool"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// Options say how to run the simulations. No result depends on Parallel or Progress.
type Options struct {
	// Seed is the first seed. If it is nil, the scenario's seed is.
	Seed *uint64
	// Parallel is how many runs go on at a time, as far as the memory allows. 0 is one for each processor.
	Parallel int
	// Progress may be nil. It is called often, by one run at a time, with a phrase such as "testing cures" and the runs so far.
	Progress func(stage string, runs int)
	// Engine replaces runner.Run in tests. It may be nil.
	Engine pool.Engine
}

// work is a scenario, with what it takes to run its variants.
type work struct {
	scenario *spec.Scenario
	seed     uint64
	lab      lab.Options
	progress func(stage string, runs int)
}

func (o Options) prepare(ctx context.Context, text []byte, file string) (*work, error) {
	s, err := spec.Load(text, file)
	if err != nil {
		return nil, err
	}
	if err := s.NeedsProgram(); err != nil {
		return nil, err
	}
	w := &work{scenario: s, seed: uint64(s.Seed), progress: o.Progress}
	if o.Seed != nil {
		w.seed = *o.Seed
	}
	w.lab = lab.Options{Engine: o.Engine, File: file, Source: text, Stopped: func() bool { return ctx.Err() != nil }}
	if o.Engine == nil {
		w.lab.Engine = runner.Run
	}
	w.lab.Parallel = max(1, cmp.Or(o.Parallel, runtime.GOMAXPROCS(0)))
	if limit := memory.DefaultLimit(); limit > 0 {
		w.lab.Parallel = max(1, min(w.lab.Parallel, int(limit/(2*runner.Estimate(s).Memory))))
	}
	return w, nil
}

// during returns the options of a lab whose runs are reported as one stage.
func (w *work) during(stage string) lab.Options {
	o := w.lab
	o.Progress = func(runs int) { w.report(stage, runs) }
	return o
}

func (w *work) report(stage string, runs int) {
	if w.progress != nil {
		w.progress(stage, runs)
	}
}

func (w *work) newGuard() *advice.Guard {
	guard := advice.NewGuard(w.during("trying a cure in the drills"), w.seed)
	guard.Limits = importer.NewLimits(w.patchSource(nil))
	return guard
}

func (w *work) patchSource(variables map[string]string) importer.PatchSource {
	return importer.PatchSource{Scenario: w.scenario, Root: repositoryRoot(), Variables: variables, Stopped: w.lab.Stopped}
}

// repositoryRoot returns the top of the git repository around the working directory, or else that directory.
func repositoryRoot() string {
	start, _ := os.Getwd() // without it, SARIF has absolute paths
	for dir := start; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, ".git")); err == nil {
			return dir
		}
	}
	return start
}
