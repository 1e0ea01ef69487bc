// Package soak runs many random scenarios: on all cores, in shards, and with a journal from which a stopped soak continues.
// It goes on after a failure, which it saves and shrinks. It never draws or checks a scenario itself.
package soak

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/search/shard"
)

// progressEvery is the time between two lines of progress.
const progressEvery = 30 * time.Second

// Soak is a sequence of runs. Run number i, counted from 0, has the scenario of the seed Seed+i.
type Soak struct {
	Seed  int
	Limit Limit
	Shard shard.Spec // 1/1 for all runs
	// Build identifies the code under test. Each build has its own journal, so that no run from before a change counts.
	Build   string
	Workers int
	Dir     string // for the journal and the failing scenarios
	Log     io.Writer

	// Several workers call Draw and Try at once.
	Draw func(seed int) (*spec.Scenario, error)
	Try  func(*spec.Scenario) Outcome
}

// Limit ends a soak. Only one of its fields is set.
type Limit struct {
	Runs int           // of all shards together, with the runs in the journal
	Time time.Duration // after which this process begins no more runs
}

// ParseLimit reads a number of runs or a duration.
func ParseLimit(text string) (Limit, error) {
	if runs, err := strconv.Atoi(text); err == nil && runs > 0 {
		return Limit{Runs: runs}, nil
	}
	if length, err := time.ParseDuration(text); err == nil && length > 0 {
		return Limit{Time: length}, nil
	}
	return Limit{}, fmt.Errorf("%q is neither a number of runs, such as 20000, nor a duration, such as 1h", text)
}

func (l Limit) allows(run int, elapsed time.Duration) bool { return run < l.Runs || elapsed < l.Time }

// Run does the runs of the shard that the journal lacks, and returns the tally of all runs of the shard.
func (s *Soak) Run() (tally *Tally, err error) {
	header := shard.Header{Kind: "soak", Build: s.Build, Options: []string{fmt.Sprint("seed ", s.Seed)}}
	journal, err := shard.Open(s.journalDir(), s.Shard, header)
	if err != nil {
		return nil, fmt.Errorf("open the journal: %w", err)
	}
	defer func() { err = errors.Join(err, journal.Close()) }()
	tally, finished, err := readJournal(journal.Earlier)
	if err != nil {
		return nil, err
	}
	s.logf("seed %d, shard %s, %d at a time; %s has %d runs", s.Seed, &s.Shard, s.Workers, journal.Path(), tally.Runs)
	if err := s.runMissing(journal, finished, tally); err != nil {
		return nil, err
	}
	return tally, journal.Finish()
}

// Merge returns the tally of all shards. Its error names the shards that are missing from Dir, or unfinished.
func (s *Soak) Merge() (*Tally, error) {
	records, err := shard.Read([]string{s.journalDir()}, func(int, int) {})
	if err != nil {
		return nil, err
	}
	tally, _, err := readJournal(records)
	return tally, err
}

func (s *Soak) journalDir() string {
	return filepath.Join(s.Dir, fmt.Sprintf("seed-%d-build-%08x", s.Seed, crc32.ChecksumIEEE([]byte(s.Build))))
}

func readJournal(records *shard.Set) (tally *Tally, finished map[int]bool, err error) {
	tally, finished = new(Tally), map[int]bool{}
	for record, err := range shard.Records[Outcome](records) {
		if err != nil {
			return nil, nil, fmt.Errorf("read the journal: %w", err)
		}
		tally.Add(record.Data)
		finished[record.Unit] = true
	}
	return tally, finished, nil
}

// finishedRun is what a worker returns.
type finishedRun struct {
	number  int
	outcome Outcome
}

// runMissing keeps the workers busy until the limit, and records each outcome.
func (s *Soak) runMissing(journal *shard.Journal, finished map[int]bool, tally *Tally) error {
	begin, ticker := time.Now(), time.NewTicker(progressEvery)
	defer ticker.Stop()
	results := make(chan finishedRun, s.Workers)
	running := map[int]time.Time{} // since when, by number
	for next := 0; ; {
		for ; len(running) < s.Workers && s.Limit.allows(next, time.Since(begin)); next++ {
			if s.Shard.Owns(next) && !finished[next] {
				running[next] = time.Now()
				go func(number int) { results <- finishedRun{number, s.runOne(number)} }(next)
			}
		}
		if len(running) == 0 {
			return nil
		}
		select {
		case <-ticker.C:
			s.logf("after %v: %s", time.Since(begin).Round(time.Second), tally.headline())
			s.logSlowRuns(running, time.Now())
		case run := <-results:
			delete(running, run.number)
			tally.Add(run.outcome)
			if err := shard.Append(journal, run.number, run.outcome); err != nil {
				return fmt.Errorf("write the journal: %w", err)
			}
		}
	}
}

// logSlowRuns names the runs that may never end. A step that spins produces no events, so no limit of the simulator stops it.
func (s *Soak) logSlowRuns(running map[int]time.Time, now time.Time) {
	const slowAfter = 2 * time.Minute
	for _, number := range slices.Sorted(maps.Keys(running)) {
		if took := now.Sub(running[number]); took >= slowAfter {
			s.logf("run %d has not ended after %v. To run it alone: %s", number, took.Round(time.Second), s.commandOf(number))
		}
	}
}

func (s *Soak) commandOf(number int) string {
	return fmt.Sprintf("WINDTUNNEL_SOAK_SEED=%d make soak SOAK=1", s.Seed+number)
}

func (s *Soak) runOne(number int) Outcome {
	seed := s.Seed + number
	scenario, err := s.Draw(seed)
	if err != nil {
		s.logf("run %d cannot be drawn: %v", number, err)
		return Outcome{Failure: "cannot be drawn", Text: err.Error(), Replay: s.commandOf(number)}
	}
	scenario.Name = fmt.Sprintf("swarm-%x", uint64(seed))
	outcome := s.Try(scenario)
	if outcome.Failure == "" {
		return outcome
	}
	s.logf("run %d failed, and is being shrunk:\n%s", number, s.saveFailure(scenario, outcome).describe())
	smallest := s.saveFailure(s.shrinkFailure(scenario, outcome))
	s.logf("run %d, shrunk:\n%s", number, smallest.describe())
	outcome.Text, outcome.Replay = smallest.Text, smallest.Replay
	return outcome
}

func (s *Soak) logf(format string, args ...any) {
	_, _ = fmt.Fprintf(s.Log, "soak: "+format+"\n", args...) // the journal has the results
}
