package pool

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/windtunnel/windtunnel/internal/search/shard"
	"github.com/windtunnel/windtunnel/reports"
)

type (
	// Shard is part Index of Count of some work, from 1. The zero Shard is work that is not split.
	Shard = shard.Spec
	// ShardHeader describes the work. All of its shards must have the same one.
	ShardHeader = shard.Header
	// ShardScenario is a scenario of a ShardHeader.
	ShardScenario = shard.Scenario
	// Journal is the file to which one shard appends its results.
	Journal = shard.Journal
	// Shards is the results of one or more journals.
	Shards = shard.Set
)

// OpenJournal creates the journal of a shard in a directory, or resumes the one that is there.
func OpenJournal(dir string, s Shard, header ShardHeader) (*Journal, error) {
	return shard.Open(dir, s, header)
}

// ReadShards finds the journals in some files and directories. Its error names every shard that is missing, doubled,
// unfinished or from other work. progress is called before each file.
func ReadShards(paths []string, progress func(done, total int)) (*Shards, error) {
	return shard.Read(paths, progress)
}

// Share is the jobs of one shard, and records them in its journal. A nil Share records nothing.
type Share struct {
	// Jobs are the shard's share of all jobs.
	Jobs []Job

	file     *Journal
	units    []int // of the jobs
	recorded atomic.Int64
}

// NewShare selects the jobs of a shard. Their reports must be in the directory of the file, or below it.
func NewShare(file *Journal, spec Shard, all []Job) *Share {
	j := &Share{file: file}
	for unit := range all {
		if spec.Owns(unit) {
			j.Jobs = append(j.Jobs, all[unit])
			j.units = append(j.units, unit)
		}
	}
	return j
}

// Recorded counts the jobs that the file has, of those that a batch has reached.
func (j *Share) Recorded() int { return int(j.recorded.Load()) }

// earlier returns the outcome that an earlier attempt has recorded, unless the job must run again.
func (j *Share) earlier(index int) (f Finished, found bool) {
	if j == nil {
		return f, false
	}
	last, found, err := shard.Last[record](j.file.Earlier, j.units[index])
	if err != nil || !found || last.Data.Retry {
		return f, false
	}
	j.recorded.Add(1)
	return last.Data.Finished(), true
}

// record appends an outcome at once: a job that ends before an earlier one must survive a kill too.
func (j *Share) record(index int, f Finished, stopped bool) Finished {
	incomplete := f.Err != nil || f.CutShort() || f.Result.Partial
	if j == nil || incomplete && stopped {
		return f
	}
	job := &j.Jobs[index]
	report, _ := filepath.Rel(filepath.Dir(j.file.Path()), job.Out) // both were joined to one directory
	line := record{
		Scenario: job.Scenario, Report: filepath.ToSlash(report), Retry: incomplete, Failure: failureOf(f.Err), Note: f.Note, Result: f.Result,
	}
	if f.Result == nil {
		line.Job = &Job{Name: job.Name, File: job.File, Seed: job.Seed, Replay: job.Replay}
	}
	if err := shard.Append(j.file, j.units[index], line); err != nil {
		f.Err = errors.Join(f.Err, fmt.Errorf("record the run: %w", err))
		return f
	}
	j.recorded.Add(1)
	return f
}

// record is the outcome of one job in a shard's journal.
type record struct {
	Scenario int    `json:"scenario"` // index in the header
	Report   string `json:"report"`   // directory, relative to the journal
	// Retry is set if the machine may be at fault, so that a resumed shard runs the job again.
	Retry bool `json:"retry,omitempty"`
	Failure
	Note   string          `json:"note,omitempty"`
	Result *reports.Result `json:"result,omitempty"`
	// Job names the run if there is no result.
	Job *Job `json:"job,omitempty"`
}

// Finished returns the outcome that was recorded.
func (r *record) Finished() Finished { return Finished{Result: r.Result, Note: r.Note, Err: r.err()} }

// IsValid reports whether a record fits a header with that many scenarios.
func (r *record) IsValid(scenarios int) bool {
	if r.Scenario < 0 || r.Scenario >= scenarios || !filepath.IsLocal(filepath.FromSlash(r.Report)) {
		return false
	}
	if r.Result == nil {
		return r.Text != ""
	}
	return slices.Contains([]reports.Verdict{reports.Pass, reports.Fail, reports.Inconclusive}, r.Result.Verdict)
}
