package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/pool"
)

func (a *App) replayCommand() *cobra.Command {
	var f runFlags
	cmd := &cobra.Command{
		Use:   "replay DIR",
		Short: "Repeat the run of a report and check that it is identical",
		Long: "replay repeats the run whose report is in DIR, from the copy of the scenario there, and fails unless the\n" +
			"trace and the verdict are the same. If another build made the report, replay says so: only the same build\n" +
			"is certain to repeat a run.",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return fmt.Errorf("replay takes the directory of one report, not %d; to get a report, run simrun with --out DIR", len(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.replay(args[0], &f)
		},
	}
	f.addKafkaHome(cmd.Flags())
	f.outputFlags.addTo(cmd.Flags())
	return cmd
}

// replay repeats a reported run. It is checked like any other run, and must also match the report.
func (a *App) replay(dir string, f *runFlags) error {
	want, err := reports.ReadFigures(dir)
	if err != nil {
		return err
	}
	if want.Real {
		return fmt.Errorf("%s is the report of a run on real processes, which cannot be replayed; start a new run with %s",
			dir, want.Replay)
	}
	path := filepath.Join(dir, pool.FileScenario)
	a.noteInput(path)
	text, err := readBounded(path)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("no %s: the copy of the scenario is missing from the report", path)
	}
	if err != nil {
		return err
	}
	s, err := spec.Load(text, path)
	if err != nil {
		return err
	}
	if want.Build == "" { // builds that do not record themselves have only this behaviour
		s.Cluster.Behavior = config.BehaviorWindtunnel.String()
		text = spec.Marshal(s)
	}
	j := pool.Job{Name: s.Name, File: path, Source: text, Seed: want.Seed, Replay: "simrun replay " + shellQuote(dir), Out: f.out}
	if want.RanKafka() {
		f.against, f.time = againstKafka, timeVirtual
	}
	if j.Kafka, err = a.virtualKafka(&f.againstFlags, f.quiet, loaded{name: path, scenario: s}); err != nil {
		return err
	}
	if want.Partial {
		j.StopAtEvent = want.Events
	}
	if want.Experiments != nil {
		f.experiments = experimentsFlag(want.Experiments.Budget)
	}
	jobs := []pool.Job{j}
	return a.runOne(jobs, f, a.newPrinter(&f.outputFlags, jobs), func(r *reports.Result) (checked *reports.Result, note string) {
		if a.stop.stopped() {
			return r, "Not compared with the report: interrupted."
		}
		return pool.CheckReplay(want, r)
	})
}
