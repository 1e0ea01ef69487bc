package hunt

import (
	"cmp"
	"fmt"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/internal/search/shard"
	"github.com/windtunnel/windtunnel/scenarios/shrink"
)

// HunterOptions say how much of a hunt to run.
type HunterOptions struct {
	Parallel int
	Runs     int           // of all shards together; 0 is no limit
	Limit    time.Duration // of real time; 0 is none
	Shard    shard.Spec
	// Stopped reports whether the user has interrupted the hunt.
	Stopped  func() bool
	Observer Observer
}

// Observer follows a hunt. Its methods are called one at a time.
type Observer interface {
	// Recorded is called after each trial, with the failures that no earlier trial had.
	Recorded(s Status, t Trial, found []shrink.Failure)
	// Running is called often while searches run.
	Running(s Status)
}

// Status is how far a hunt has come. An observer must not keep it.
type Status struct {
	Report  *Report
	Elapsed time.Duration // with that of earlier attempts
}

// Hunter schedules the searches of one hunt, or of one shard of it: it runs them in parallel, stops them in time, and records
// and resumes a shard.
type Hunter struct {
	hunt    *Hunt
	options HunterOptions
	journal *shard.Journal // nil unless it is a shard
	began   time.Time

	mutex   sync.Mutex // guards the rest
	report  *Report
	earlier map[int][]Trial // by search
	next    int             // the next search
	err     error
}

// line is one line of a shard's journal.
type line struct {
	Trial
	// Elapsed is the real time that the shard had used, over all of its attempts.
	Elapsed time.Duration `json:"elapsed"`
}

// NewHunter starts the clock of a hunt.
func NewHunter(h *Hunt, o HunterOptions) *Hunter {
	return &Hunter{hunt: h, options: o, began: time.Now(), report: NewReport(), earlier: map[int][]Trial{}}
}

// Resume takes over the trials and the time of earlier attempts, and returns how many runs they had.
// Run then appends to the journal.
func (h *Hunter) Resume(journal *shard.Journal) (runs int, err error) {
	var elapsed time.Duration
	for record, err := range shard.Records[line](journal.Earlier) {
		if err != nil {
			return 0, err
		}
		h.report.Add(record.Data.Trial)
		h.earlier[record.Unit] = append(h.earlier[record.Unit], record.Data.Trial)
		elapsed = max(elapsed, record.Data.Elapsed)
	}
	h.journal = journal
	h.began = h.began.Add(-elapsed)
	return h.report.Runs, nil
}

// Run returns when the runs or the time are used up, or the user interrupts it.
func (h *Hunter) Run() (*Report, error) {
	var workers sync.WaitGroup
	for range h.options.Parallel {
		workers.Go(func() {
			for search, ok := h.nextSearch(); ok; search, ok = h.nextSearch() {
				if err := h.hunt.Search(search); err != nil {
					h.fail(err)
				}
			}
		})
	}
	workers.Wait()
	if h.err == nil && h.journal != nil && !h.options.Stopped() {
		h.err = h.journal.Finish()
	}
	return h.report, h.err
}

// nextSearch returns the next search of this shard.
func (h *Hunter) nextSearch() (search Search, ok bool) {
	if !h.proceed(false) {
		return search, false
	}
	h.mutex.Lock()
	defer h.mutex.Unlock()
	for !h.options.Shard.Owns(h.next) {
		h.next++
	}
	search = Search{Number: h.next, Runs: SearchRuns, Earlier: h.earlier[h.next], Proceed: h.proceed, Record: h.record}
	if h.options.Runs > 0 {
		search.Runs = min(search.Runs, h.options.Runs-h.next*SearchRuns)
	}
	delete(h.earlier, h.next)
	h.next++
	return search, search.Runs > 0
}

// proceed lets a reduction go on past the limit, so that every written scenario is minimal.
func (h *Hunter) proceed(reducing bool) bool {
	limit := h.options.Limit
	if reducing {
		limit = 0
	}
	elapsed := time.Since(h.began)
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.options.Observer.Running(Status{h.report, elapsed})
	return !h.options.Stopped() && h.err == nil && (limit == 0 || elapsed < limit)
}

func (h *Hunter) fail(err error) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.err = cmp.Or(h.err, err)
}

func (h *Hunter) record(t Trial) error {
	elapsed := time.Since(h.began)
	if h.journal != nil {
		if err := shard.Append(h.journal, t.Search, line{t, elapsed}); err != nil {
			return fmt.Errorf("write %s: %w", h.journal.Path(), err)
		}
	}
	h.mutex.Lock()
	defer h.mutex.Unlock()
	found := h.report.Add(t)
	h.options.Observer.Recorded(Status{h.report, elapsed}, t, found)
	return nil
}

// Merge adds up the trials of all shards.
func Merge(set *shard.Set) (*Report, error) {
	report := NewReport()
	for record, err := range shard.Records[line](set) {
		if err != nil {
			return nil, err
		}
		report.Add(record.Data.Trial)
	}
	return report, nil
}
