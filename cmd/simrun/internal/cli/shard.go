package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/windtunnel/windtunnel/cmd/internal/build"
	"github.com/windtunnel/windtunnel/cmd/simrun/internal/shard"
	"github.com/windtunnel/windtunnel/reports"
)

// The kinds of shard whose units are jobs, and whose records are runRecords.
const (
	kindRuns  = "runs"
	kindSweep = "sweep"
)

// runRecord is the outcome of one job in a shard's journal.
type runRecord struct {
	Scenario int    `json:"scenario"` // index in the header
	Report   string `json:"report"`   // directory, relative to the journal
	// Retry is set if the machine may be at fault, so that a resumed shard runs the job again.
	Retry  bool            `json:"retry,omitempty"`
	Error  string          `json:"error,omitempty"`
	Note   string          `json:"note,omitempty"`
	Result *reports.Result `json:"result,omitempty"`
}

func (r *runRecord) finished() finished {
	f := finished{result: r.Result, note: r.Note}
	if r.Error != "" {
		f.err = errors.New(r.Error)
	}
	return f
}

func shardHeader(kind string, all []loaded, f *runFlags, jobs int) shard.Header {
	h := shard.Header{Kind: kind, Build: build.ID(), Units: jobs}
	for _, one := range all {
		h.Scenarios = append(h.Scenarios, shard.Scenario{File: one.name, Text: string(one.text)})
		first, count := f.seedsOf(one.scenario)
		h.Options = append(h.Options, fmt.Sprintf("--seed %s --runs %d", reports.SeedText(first), count))
	}
	if len(slices.Compact(slices.Clone(h.Options))) == 1 {
		h.Options = h.Options[:1]
	}
	if f.verify {
		h.Options = append(h.Options, "--verify")
	}
	return h
}

// openShard opens the journal of a shard in the directory of --out.
func openShard(out string, spec shard.Spec, header shard.Header) (*shard.Journal, error) {
	if out == "" {
		return nil, errors.New("--shard needs --out DIR, where the shard writes its results for simrun merge")
	}
	journal, err := shard.Open(out, spec, header)
	if failed := new(fs.PathError); errors.As(err, &failed) {
		return nil, explain("write", filepath.Join(out, spec.FileName()), "--out", err)
	}
	return journal, err
}

// runShard runs this shard's share of the jobs, except those that its journal already has.
// The exit status covers all of the shard's runs.
func (a *App) runShard(all []job, header shard.Header, f *runFlags) error {
	file, err := openShard(f.out, f.shard, header)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // every line was synced
	journal := &runJournal{app: a, file: file, out: f.out}
	for unit := range all {
		if f.shard.Owns(unit) {
			journal.jobs, journal.units = append(journal.jobs, all[unit]), append(journal.units, unit)
		}
	}
	if file.Earlier.Len() > 0 && !f.quiet {
		a.warn("simrun: resuming shard %s from %s\n", &f.shard, file.Path())
	}
	if len(journal.jobs) > 0 {
		results := a.newPrinter(&f.outputFlags, journal.jobs)
		results.ofShard = true
		if err := a.runJobs(journal.jobs, f, results, journal); err != nil {
			return err
		}
	}
	if done := int(journal.recorded.Load()); done < len(journal.jobs) {
		a.warn("simrun: shard %s has finished %d of its %d runs; run the same command again to resume it\n", &f.shard, done, len(journal.jobs))
		return nil
	}
	if err := file.Finish(); err != nil {
		return explain("write", file.Path(), "--out", err)
	}
	if f.format != "json" {
		a.print("\nShard %s is complete, with %d of the %d runs. Join all shards with: simrun merge %s\n", &f.shard, len(journal.jobs), len(all), shellQuote(f.out))
	}
	return nil
}

// runJournal records the jobs of a shard.
type runJournal struct {
	app      *App
	file     *shard.Journal
	out      string
	jobs     []job
	units    []int // of the jobs
	recorded atomic.Int64
}

// wrap returns a function that takes a job's outcome from the journal, or else runs the job and
// records it at once: a job that ends before an earlier one must survive a kill too.
func (r *runJournal) wrap(run func(index int) finished) func(index int) finished {
	return func(index int) finished {
		j, unit := &r.jobs[index], r.units[index]
		if earlier, found, err := shard.Last[runRecord](r.file.Earlier, unit); err == nil && found && !earlier.Data.Retry {
			r.recorded.Add(1)
			return earlier.Data.finished()
		}
		f := run(index)
		incomplete := f.err != nil || f.lost || f.result.Partial
		if incomplete && r.app.stop.stopped() {
			return f
		}
		report, _ := filepath.Rel(r.out, j.out) // j.out was joined to r.out
		record := runRecord{Scenario: j.scenario, Report: filepath.ToSlash(report), Retry: incomplete, Note: f.note, Result: f.result}
		if f.err != nil {
			record.Error = f.err.Error()
		}
		if err := shard.Append(r.file, unit, record); err != nil {
			f.err = errors.Join(f.err, explain("write", r.file.Path(), "--out", err))
			return f
		}
		r.recorded.Add(1)
		return f
	}
}
