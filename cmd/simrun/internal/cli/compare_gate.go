package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/windtunnel/windtunnel/internal/system/fileio"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/reports/gate"
)

type gateFlags struct{ baseline, maxRegression string }

// gate compares reports with a baseline, and sets the exit status.
func (a *App) gate(args []string, g *gateFlags, f *outputFlags) error {
	if g.baseline == "" {
		return errors.New("--baseline DIR is missing: name the reports to compare with")
	}
	limit, err := gate.ParseLimit(g.maxRegression)
	if err != nil {
		return err
	}
	var seen []string
	baseline, err := a.readRuns([]string{g.baseline}, &seen)
	if err != nil {
		return err
	}
	candidates, err := a.readRuns(args, &seen)
	if err != nil {
		return err
	}
	result := gate.Compare(baseline, candidates, limit)
	line, err := json.Marshal(result)
	if err != nil {
		return err
	}
	if f.out != "" {
		if err := a.writeGate(slices.Concat([]string{g.baseline}, args), line, f); err != nil {
			return err
		}
	}
	if f.format == "json" {
		a.printData("%s\n", line)
	} else {
		a.print("%s", result.Text(a.color))
	}
	a.status = statusOf(result.Verdict)
	return nil
}

// writeGate writes the gate's JSON beside the page of the comparison.
func (a *App) writeGate(dirs []string, line []byte, f *outputFlags) error {
	silent := *a
	silent.Stdout = io.Discard
	out := a.outDir(f.out, output.Gate)
	if err := silent.compareReports(dirs, out, f); err != nil {
		return err
	}
	return out.Write(output.Content{Name: "gate.json", Data: append(line, '\n')})
}

// readRuns refuses a report that it has seen, since it would count as a repeat, or be compared with itself.
func (a *App) readRuns(paths []string, seen *[]string) (all []*gate.Runs, err error) {
	progress := a.newCounter("reading report")
	for _, path := range paths {
		dirs, err := reports.Find(path)
		if err != nil {
			return nil, err
		}
		for i, dir := range dirs {
			progress(i, len(dirs))
			if slices.ContainsFunc(*seen, func(other string) bool { return fileio.Same(dir, other) }) {
				return nil, fmt.Errorf("the report %s is named twice; keep the baseline and the new runs in separate directories", dir)
			}
			*seen = append(*seen, dir)
			r, err := reports.ReadFigures(dir)
			if err == nil {
				err = refuseSegment(dir, r)
			}
			if err != nil {
				return nil, err
			}
			all = gate.Add(all, path, r)
		}
	}
	return all, nil
}

// refuseSegment keeps a part of a load test from being taken for a run.
func refuseSegment(dir string, r *reports.Result) error {
	if r.LoadTest == nil || r.LoadTest.Segment == "" {
		return nil
	}
	parent := shellQuote(filepath.Dir(dir))
	return fmt.Errorf("%s has only the segment %q of a load test; join all segments first: simrun merge %s --out %s",
		dir, r.LoadTest.Segment, parent, parent)
}
