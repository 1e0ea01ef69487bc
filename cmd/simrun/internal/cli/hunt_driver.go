package cli

import (
	"cmp"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/windtunnel/windtunnel/cmd/simrun/internal/shard"
	"github.com/windtunnel/windtunnel/scenarios/hunt"
	"github.com/windtunnel/windtunnel/scenarios/shrink"
)

// fewRuns is the number of runs below which a hunt warns that its scenario is too slow for its time.
const fewRuns = 20

// huntDriver runs the searches of a hunt in parallel, stops them in time and shows their progress.
type huntDriver struct {
	app     *App
	hunt    *hunt.Hunt
	flags   *huntFlags
	journal *shard.Journal // nil unless it is a shard
	earlier map[int][]hunt.Trial
	began   time.Time
	inPlace bool // progress overwrites its last line
	failed  atomic.Bool

	mutex  sync.Mutex // guards the rest, and stderr
	report *hunt.Report
	next   int // the next search
	err    error
	shown  time.Time
}

func newHuntDriver(a *App, h *hunt.Hunt, f *huntFlags) *huntDriver {
	now := time.Now()
	return &huntDriver{app: a, hunt: h, flags: f, earlier: map[int][]hunt.Trial{}, began: now, shown: now, inPlace: isTerminal(a.Stderr), report: hunt.NewReport()}
}

func (d *huntDriver) run() error {
	var workers sync.WaitGroup
	for range int(d.flags.jobs) {
		workers.Go(func() {
			for search, ok := d.take(); ok; search, ok = d.take() {
				if err := d.hunt.Search(search); err != nil {
					d.fail(err)
				}
			}
		})
	}
	workers.Wait()
	d.say("")
	return d.err
}

// take returns the next search of this shard.
func (d *huntDriver) take() (search hunt.Search, ok bool) {
	if !d.proceed(false) {
		return search, false
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	for !d.flags.shard.Owns(d.next) {
		d.next++
	}
	search = hunt.Search{Number: d.next, Runs: hunt.SearchRuns, Earlier: d.earlier[d.next], Proceed: d.proceed, Record: d.record}
	if d.flags.runs > 0 {
		search.Runs = min(search.Runs, d.flags.runs-d.next*hunt.SearchRuns)
	}
	delete(d.earlier, d.next)
	d.next++
	return search, search.Runs > 0
}

// proceed gives a reduction a tenth more than --for, so that a late finding is still small.
func (d *huntDriver) proceed(reducing bool) bool {
	d.showProgress()
	limit := d.flags.limit
	if reducing {
		limit += limit / 10
	}
	return !d.app.stop.stopped() && !d.failed.Load() && (limit == 0 || time.Since(d.began) < limit)
}

func (d *huntDriver) fail(err error) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.err = cmp.Or(d.err, err)
	d.failed.Store(true)
}

func (d *huntDriver) record(t hunt.Trial) error {
	elapsed := time.Since(d.began)
	if d.journal != nil {
		if err := shard.Append(d.journal, t.Search, huntLine{t, elapsed}); err != nil {
			return fmt.Errorf("write %s: %w", d.journal.Path(), err)
		}
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	for _, f := range d.report.Add(t) {
		d.say("simrun: found: %s\n", shrink.OneLine(f.Text))
	}
	if d.report.Runs == 1 && !t.Reducing && d.flags.limit > 0 && elapsed*fewRuns > d.flags.limit {
		d.say("simrun: one run takes %s, so few fit into %s; raise --for, or shorten the scenario with --set duration=60s\n", elapsed.Round(10*time.Millisecond), d.flags.limit)
	}
	return nil
}

func (d *huntDriver) showProgress() {
	every := cmp.Or(d.app.ProgressEvery, progressLines)
	if d.inPlace {
		every = progressTerminal
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if time.Since(d.shown) < every {
		return
	}
	d.shown = time.Now()
	r, elapsed := d.report, time.Since(d.began).Round(time.Second).String()
	if d.flags.limit > 0 {
		elapsed += " of " + d.flags.limit.String()
	}
	line := fmt.Sprintf("%s: %s, %s, %s", elapsed, countOf(r.Runs, "run"), countOf(r.States(), "state"), countOf(len(r.Findings()), "finding"))
	if worst := r.WorstOutage(hunt.Writes); worst != nil {
		line += fmt.Sprintf(", worst outage %.1f s", worst.Seconds)
	}
	if !d.inPlace {
		line += "\n"
	}
	d.say("%s", line)
}

// say writes to stderr, over the line of progress. While searches run, the caller holds the mutex.
func (d *huntDriver) say(format string, args ...any) {
	if d.flags.quiet || d.flags.format == "json" {
		return
	}
	if d.inPlace {
		format = "\r\x1b[K" + format
	}
	d.app.warn(format, args...)
}
