package soak

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/search/shard"
)

const sample = `
name: sample
seed: %d
duration: 20s
cluster: { zones: 1, controllers: 1, brokers: 1 }
topics: { t: { partitions: 1, replication.factor: 1 } }
workload: { producers: [{ name: p, topic: t, rate: 1/s }] }
timeline:
  - { at: 1s, for: 1s, fault: pause, target: { node: broker-1 } }
  - { at: 5s, for: 1s, fault: kill, target: { node: broker-1 } }
`

// newSoak returns a soak of passing runs from seed 100, and a function that returns the seeds drawn since its last call.
func newSoak(t *testing.T, runs int) (*Soak, func() []int) {
	var mutex sync.Mutex
	var seeds []int
	s := &Soak{Seed: 100, Limit: Limit{Runs: runs}, Shard: shard.Spec{Index: 1, Count: 1}, Workers: 3, Dir: t.TempDir(), Log: io.Discard}
	s.Try = func(*spec.Scenario) Outcome { return Outcome{Events: 1000, Injected: 2} }
	s.Draw = func(seed int) (*spec.Scenario, error) {
		mutex.Lock()
		defer mutex.Unlock()
		seeds = append(seeds, seed)
		return spec.Load(fmt.Appendf(nil, sample, seed), "sample.yaml")
	}
	return s, func() []int {
		sorted := slices.Sorted(slices.Values(seeds))
		seeds = nil
		return sorted
	}
}

func run(t *testing.T, s *Soak) *Tally {
	t.Helper()
	tally, err := s.Run()
	if err != nil {
		t.Fatal(err)
	}
	return tally
}

// Goal: a soak continues after the runs in its journal, unless another build has done those runs.
func TestContinues(t *testing.T) {
	s, drawn := newSoak(t, 0)
	for _, step := range []struct {
		build string
		runs  int
		want  []int
	}{{"a", 2, []int{100, 101}}, {"a", 4, []int{102, 103}}, {"a", 4, nil}, {"b", 1, []int{100}}} {
		s.Build, s.Limit.Runs = step.build, step.runs
		tally := run(t, s)
		if got := drawn(); tally.Runs != step.runs || !slices.Equal(got, step.want) {
			t.Errorf("%+v: drew %v, and counts %d runs", step, got, tally.Runs)
		}
	}
}

// Goal: the shards together do each run once, and have a common tally only when all of them have finished.
func TestShards(t *testing.T) {
	s, drawn := newSoak(t, 5)
	s.Shard = shard.Spec{Index: 2, Count: 2}
	run(t, s)
	if _, err := s.Merge(); err == nil || !strings.Contains(err.Error(), "shard 1/2 is missing") {
		t.Errorf("merging one of two shards: %v", err)
	}
	s.Shard.Index = 1
	run(t, s)
	all, err := s.Merge()
	if got := drawn(); err != nil || all.Runs != 5 || !slices.Equal(got, []int{100, 101, 102, 103, 104}) {
		t.Errorf("drew %v, and merged %+v: %v", got, all, err)
	}
}

// Goal: a soak goes on after a failure, shrinks each failure without changing its kind, and remembers the failures when it continues.
func TestFailures(t *testing.T) {
	s, _ := newSoak(t, 4)
	s.Workers = 1
	s.Try = func(scenario *spec.Scenario) Outcome {
		switch {
		case scenario.Seed%2 == 1:
			return Outcome{Events: 1000, Injected: 1, Missed: []string{"pause"}}
		case slices.ContainsFunc(scenario.Timeline, func(e spec.Event) bool { return e.Fault == "kill" }):
			return Outcome{Injected: len(scenario.Timeline), Failure: "lost-ack", Text: fmt.Sprint("events: ", len(scenario.Timeline))}
		}
		return Outcome{Failure: "another kind"}
	}
	want := "4 runs, 2 failures, 50.0 % with a fault that missed, 0.0 % inconclusive\n" +
		"  6 faults and operator actions hit, in 2,000 events\n" +
		"  2 runs: lost-ack\n    events: 1\n    simrun " + filepath.Join(s.Dir, "swarm-66-shrunk.yaml") + " --seed 0x66"
	for range 2 {
		if got := run(t, s).Summary(); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
	for name, faults := range map[string]int{"swarm-64": 2, "swarm-64-shrunk": 1, "swarm-66": 2, "swarm-66-shrunk": 1} {
		text, err := os.ReadFile(filepath.Join(s.Dir, name+".yaml"))
		if err != nil || strings.Count(string(text), "fault: ") != faults || !strings.Contains(string(text), "kill") {
			t.Errorf("%s should have %d faults, with the kill: %v\n%s", name, faults, err, text)
		}
	}
}

// Goal: an expensive failure does not hold up the soak for hundreds of attempts.
func TestShrinkingIsBounded(t *testing.T) {
	s, _ := newSoak(t, 1)
	tries := 0
	s.Try = func(*spec.Scenario) Outcome {
		tries++
		return Outcome{Events: shrinkEventsMax / 2, Failure: "storm"}
	}
	run(t, s)
	if tries != 3 {
		t.Errorf("%d tries, want the run and two attempts", tries)
	}
}

// Goal: a scenario that cannot be drawn is a failure, and is not skipped.
func TestDrawError(t *testing.T) {
	s, _ := newSoak(t, 1)
	s.Draw = func(int) (*spec.Scenario, error) { return nil, errors.New("refused") }
	if tally := run(t, s); tally.Failed != 1 {
		t.Error(tally.Summary())
	}
}

// Goal: one failure fails a soak, and so does more than one weak run in ten.
func TestProblems(t *testing.T) {
	for _, c := range []struct {
		tally Tally
		want  int
	}{
		{Tally{Runs: 20_000, Missed: 2000, Inconclusive: 2000}, 0},
		{Tally{Runs: 20_000, Missed: 2001, Inconclusive: 2001}, 2},
		{Tally{Runs: 20_000, Failed: 1}, 1},
		{Tally{Runs: 1999, Missed: 200, Inconclusive: 201}, 1},
		{Tally{Runs: 50, Missed: 13, Inconclusive: 12}, 1},
	} {
		if got := c.tally.Problems(); len(got) != c.want {
			t.Errorf("%+v: %q", c.tally, got)
		}
	}
}

// Goal: a limit is a number of runs or a duration, and never lets a soak pass without a run.
func TestParseLimit(t *testing.T) {
	for text, want := range map[string]Limit{"1": {Runs: 1}, "1h": {Time: time.Hour}, "0": {}, "-5": {}, "0s": {}, "20,000": {}} {
		if got, err := ParseLimit(text); got != want || (err != nil) != (want == Limit{}) {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
}

func TestSlowRunIsNamed(t *testing.T) {
	var log strings.Builder
	s, now := &Soak{Seed: 100, Log: &log}, time.Now()
	s.logSlowRuns(map[int]time.Time{7: now.Add(-2 * time.Minute), 8: now.Add(-time.Minute)}, now)
	if want := "soak: run 7 has not ended after 2m0s. To run it alone: WINDTUNNEL_SOAK_SEED=107 make soak SOAK=1\n"; log.String() != want {
		t.Errorf("got %q, want %q", log.String(), want)
	}
}
