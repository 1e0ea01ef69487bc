package load

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/internal/system/wait"
	"github.com/windtunnel/windtunnel/reports"
)

// Campaign is every workload on every target, repeated. The targets take turns
// within a repeat, so that a machine that grows slower does so for all of them,
// and every second repeat goes backwards: none is always the one that runs while
// the same other one still removes its files.
type Campaign struct {
	Workloads []*Workload
	Targets   []Target
	Repeats   int
	Pause     time.Duration // between two runs: for what the last one has left to be done
	Out       string        // where results go; empty is nowhere
	Progress  io.Writer     // a line for every second; io.Discard is silence

	limits []latencyLimit
	inputs []string // the files of the workloads and of the baseline
}

// Do carries the campaign out and returns what it has, also when a run failed.
func (c *Campaign) Do(ctx context.Context) ([]*Result, error) {
	if err := c.claimOut(); err != nil {
		return nil, err
	}
	var results []*Result
	for _, w := range c.Workloads {
		for repeat := range c.Repeats {
			targets := slices.Clone(c.Targets)
			if repeat%2 == 1 {
				slices.Reverse(targets)
			}
			for _, target := range targets {
				if len(results) > 0 && !wait.Sleep(ctx, c.Pause) {
					return results, fmt.Errorf("wait between two runs: %w", ctx.Err())
				}
				r, err := c.run(ctx, &Run{Workload: w, Target: target, Repeat: repeat + 1})
				if r != nil {
					results = append(results, r)
				}
				if err != nil {
					return results, err
				}
			}
		}
	}
	return results, nil
}

// run does one run, tells of it and keeps what it has measured.
func (c *Campaign) run(ctx context.Context, run *Run) (*Result, error) {
	run.Report = func(p *Period) { PrintPeriod(c.Progress, run, p) }
	run.progress = func(text string) { _, _ = fmt.Fprintln(c.Progress, text) }
	r, err := run.Do(ctx)
	if err != nil {
		return nil, fmt.Errorf("%s on %s, run %d: %w", run.Workload.Name, run.Target.Name(), run.Repeat, err)
	}
	PrintTotal(c.Progress, r)
	return r, c.write(r)
}

// claimOut refuses to replace a user's file, and removes an earlier campaign, whose runs would count as repeats of this one.
func (c *Campaign) claimOut() error {
	var runs []output.Dir
	for _, series := range c.series() {
		for repeat := range c.Repeats {
			runs = append(runs, c.reportDir(series, repeat+1))
		}
	}
	return c.outDir().Claim(runs...)
}

func (c *Campaign) outDir() output.Dir {
	return output.Dir{Path: c.Out, Kind: output.Bench(c.series()), Inputs: c.inputs}
}

func (c *Campaign) reportDir(series string, repeat int) output.Dir {
	return c.outDir().Child(fmt.Sprintf("%s/run-%d", series, repeat), output.Report)
}

// series returns the name of each workload on each target.
func (c *Campaign) series() (names []string) {
	for _, w := range c.Workloads {
		for _, target := range c.Targets {
			names = append(names, seriesName(w.Name, target.Name()))
		}
	}
	return names
}

func seriesName(workload, target string) string { return fileName(workload) + "-" + fileName(target) }

// write leaves a run's JSON, its histogram logs and its report.
func (c *Campaign) write(r *Result) error {
	if c.Out == "" {
		return nil
	}
	series := seriesName(r.Workload.Name, r.Target)
	base := fmt.Sprintf("%s-%d", series, r.Repeat)
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("encode the result: %w", err)
	}
	files := []output.Content{{Name: base + ".json", Data: append(text, '\n')}}
	for i, h := range r.total.all() {
		name := latencyNames[i]
		log, err := histogramLog(h, r)
		if err != nil {
			return fmt.Errorf("encode the histogram %s: %w", name, err)
		}
		files = append(files, output.Content{Name: base + "-" + name + ".hlog", Data: log})
	}
	return errors.Join(c.outDir().Write(files...), reports.Write(c.reportDir(series, r.Repeat).Path, r.report(c.limits), nil))
}

// writeTable leaves the comparison beside the runs that it compares.
func (c *Campaign) writeTable(results []*Result) error {
	var text bytes.Buffer
	PrintTable(&text, results)
	return c.outDir().Write(output.Content{Name: "table.md", Data: text.Bytes()})
}

// histogramLog returns HdrHistogram's V2 log with one interval: the run. Its
// values are nanoseconds, which HistogramLogProcessor assumes.
func histogramLog(nanos *hdrhistogram.Histogram, r *Result) ([]byte, error) {
	h := nanos.Clone()
	var b bytes.Buffer
	w := hdrhistogram.NewHistogramLogWriter(&b)
	h.SetStartTimeMs(r.Begin.UnixMilli())
	h.SetEndTimeMs(r.Begin.UnixMilli() + int64(r.Seconds*1000))
	err := errors.Join(w.OutputComment("[nanoseconds from the intended send]"), w.OutputLogFormatVersion(),
		w.OutputStartTime(r.Begin.UnixMilli()), w.OutputLegend(), w.OutputIntervalHistogram(h))
	return b.Bytes(), err
}

// fileName keeps what every file system takes.
func fileName(s string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '.' || r == '-' {
			return r
		}
		return '_'
	}, s)
}
