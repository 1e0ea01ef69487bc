package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/spf13/cobra"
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
				return fmt.Errorf("replay takes the directory of one report, not %d; a run writes it with --out DIR", len(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.replay(args[0], &f)
		},
	}
	f.outputFlags.addTo(cmd.Flags())
	return cmd
}

// replay repeats a reported run. It is checked like any other run, and must also match the report.
func (a *App) replay(dir string, f *runFlags) error {
	want, err := reports.Read(dir)
	if err != nil {
		return err
	}
	if want.Real {
		return fmt.Errorf("%s is the report of a run on real processes, which cannot be replayed; start a new one with %s", dir, want.Replay)
	}
	path := filepath.Join(dir, fileScenario)
	text, err := readBounded(path)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("no %s: the copy of the scenario is missing from the report", path)
	}
	if err != nil {
		return err
	}
	s, err := scenarios.Load(text, path)
	if err != nil {
		return err
	}
	if want.Build == "" { // builds that do not record themselves have only this behaviour
		s.Cluster.Behavior = config.BehaviorWindtunnel.String()
		text = scenarios.Marshal(s)
	}
	j := job{File: path, Source: text, Seed: want.Seed, Replay: "simrun replay " + shellQuote(dir), name: s.Name, out: f.out}
	if want.Partial {
		j.StopAtEvent = want.Events
	}
	j.check = func(r *reports.Result) (note string) {
		if a.stop.stopped() {
			return "Not compared with the report: interrupted."
		}
		return compareReplay(want, r)
	}
	jobs := []job{j}
	return a.runJobs(jobs, f, a.newPrinter(&f.outputFlags, jobs), nil)
}

// compareReplay fails a result that is not what was reported.
func compareReplay(want, got *reports.Result) (note string) {
	if want.Partial {
		got.Partial = true
	}
	sameBuild := want.Build == got.Build
	origin := "the report was made by this build, so it or its copy of the scenario was changed"
	if !sameBuild {
		origin = fmt.Sprintf("the report was made by another build (%s); this is %s", cmp.Or(want.Build, "an older one"), got.Build)
	}
	// An interrupt falls between events and adds its own reason, so only a partial run's trace is compared.
	reported, now, differ := firstDifferentLine(ofTheRun(want), ofTheRun(got))
	differ = differ && !want.Partial
	replayed := "Replayed: identical to the report, trace " + got.TraceHash
	var why string
	switch {
	case got.TraceHash != want.TraceHash:
		why = fmt.Sprintf("not the reported run: trace hash %s after %d events, the report has %s after %d",
			got.TraceHash, got.Events, want.TraceHash, want.Events)
	case got.Verdict != want.Verdict && !want.Partial:
		why = fmt.Sprintf("the trace is the same, but the report's verdict is %s", want.Verdict)
	case sameBuild && differ:
		why = fmt.Sprintf("the trace is the same, but the report says %q and this run %q", strings.TrimSpace(reported), strings.TrimSpace(now))
	case sameBuild:
		return replayed
	case differ: // builds may count the same events differently
		return replayed + "\nOther fields of result.json differ: " + origin
	default:
		return replayed + "\nNote: " + origin
	}
	got.Verdict, got.Reasons = reports.Fail, slices.Insert(got.Reasons, 0, why+"; "+origin)
	return ""
}

// ofTheRun encodes a result without how it was requested and which build made it.
func ofTheRun(r *reports.Result) []byte {
	same := *r
	same.File, same.Replay, same.Build = "", "", ""
	same.SetSweeps("")
	return measured(&same)
}
