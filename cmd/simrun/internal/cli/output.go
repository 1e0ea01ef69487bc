package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/windtunnel/windtunnel/reports"
)

// sink receives the outcomes of jobs, in order.
type sink interface {
	add(index int, f finished)
	// close returns the exit status. left is the number of jobs that never started.
	close(left int) int
}

// tally is what every sink keeps: the counts behind the exit status, and the runs for JUnit.
type tally struct {
	app     *App
	flags   *outputFlags
	jobs    []job
	results int
	errors  int // jobs without a result, and files that could not be written
	ended   int // so many jobs completed before the first that was interrupted
	junit   []*reports.Result
}

func (t *tally) count(index int, f finished) {
	if t.ended == index && (f.result == nil || !f.result.Partial) {
		t.ended++
	}
	if f.result != nil {
		t.results++
	}
	t.report(f.err)
}

// report prints an error, if there is one, and makes it count in the exit status.
func (t *tally) report(err error) {
	if err != nil {
		t.errors++
		t.app.complain(err)
	}
}

// keepForJUnit keeps a run without its bulky parts.
func (t *tally) keepForJUnit(r *reports.Result, suite string) {
	small := *r
	small.Scenario, small.Series, small.Timeline, small.Histograms = suite, nil, nil, nil
	small.Unavailability, small.PartitionLatency, small.Nodes = nil, nil, nil
	t.junit = append(t.junit, &small)
}

// finish writes the JUnit file and returns the exit status.
func (t *tally) finish(verdict reports.Verdict) int {
	if len(t.junit) > 0 {
		t.report(t.writeJUnit())
	}
	switch {
	case t.ended < len(t.jobs) && t.app.stop != nil && t.app.stop.stopped():
		return t.app.stop.status()
	case t.errors > 0 || t.results == 0:
		return exitInput
	}
	return statusOf(verdict)
}

// printer prints each result as it arrives, and a summary of several.
type printer struct {
	tally
	summary reports.Summary
	// ofShard leaves the files about all runs to simrun merge, since shards may share a directory.
	ofShard bool
}

func (a *App) newPrinter(f *outputFlags, jobs []job) *printer {
	return &printer{tally: tally{app: a, flags: f, jobs: jobs}}
}

func (p *printer) add(i int, f finished) {
	if r := f.result; r != nil {
		p.summary.Add(r)
		f.err = errors.Join(f.err, p.print(&p.jobs[i], f))
		if len(p.jobs) > 1 && p.flags.out != "" && !p.ofShard {
			p.keepForJUnit(r, r.Scenario)
		}
	}
	p.count(i, f)
}

func (p *printer) print(j *job, f finished) error {
	r, text := f.result, ""
	switch {
	case p.flags.format == "json":
		line, err := reports.JSONLine(r)
		if err != nil {
			return err
		}
		p.app.print("%s", line)
		return nil
	case r.Verdict == reports.Pass && !r.Partial && (p.flags.quiet || len(p.jobs) > 1):
		text = reports.Line(r, p.app.color)
	default:
		text = reports.Text(r, p.app.color) + p.reportHint(j, f)
	}
	if f.note != "" {
		text += f.note + "\n"
	}
	p.app.print("%s", text)
	return nil
}

// reportHint says where the report is, or how to get it.
func (p *printer) reportHint(j *job, f finished) string {
	switch {
	case j.out != "" && f.err == nil:
		return fmt.Sprintf("\nReport         %s\n", j.out)
	case j.out == "" && f.result.Verdict != reports.Pass:
		return "\nAdd --out DIR to the command above for the full report.\n"
	}
	return ""
}

func (p *printer) close(left int) int {
	if p.flags.format != "json" && len(p.jobs) > 1 {
		p.app.print("\n%s", p.summary.Text(p.app.color))
	}
	if left > 0 && !p.ofShard {
		p.app.warn("simrun: interrupted: %d of %d runs did not start%s\n", left, len(p.jobs), p.continueHint())
	}
	return p.finish(p.summary.Verdict())
}

// continueHint names the command that runs what an interrupt has left, if there is one.
func (p *printer) continueHint() string {
	left := p.jobs[p.ended:]
	first, last := &left[0], &left[len(left)-1]
	if first.File != last.File || last.Seed-first.Seed != uint64(len(left)-1) { // several files, or one twice
		return ""
	}
	return fmt.Sprintf("; continue with: %s --runs %d", first.Replay, len(left))
}

// statusOf is the exit status of a verdict.
func statusOf(v reports.Verdict) int {
	switch v {
	case reports.Pass:
		return exitPass
	case reports.Fail:
		return exitFail
	}
	return exitInconclusive
}

// writeJUnit writes one file for all runs, which is what CI servers want. It removes the report
// of an earlier single run, which would be taken for theirs.
func (t *tally) writeJUnit() error {
	data, err := reports.JUnit(t.junit...)
	if err != nil {
		return err
	}
	if err := reports.Clear(t.flags.out); err != nil {
		return err
	}
	return writeOutputFile(filepath.Join(t.flags.out, reports.FileJUnit), data)
}

func writeOutputFile(path string, data []byte) error {
	if err := os.WriteFile(path, data, 0o644); err != nil {
		return explain("write", path, "--out", err)
	}
	return nil
}
