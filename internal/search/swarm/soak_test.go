package swarm

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/search/soak"
	"github.com/windtunnel/windtunnel/internal/system/build"
	"github.com/windtunnel/windtunnel/internal/system/memory"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

var findMarks = flag.String("find-marks", "", "coverage marks, with commas: a soak saves the cheapest scenario that reaches each")

// runSoak is make soak. CONTRIBUTING.md describes its environment variables.
func runSoak(t *testing.T, length string) {
	memory.ExpectShortRuns()
	memory.Tune()
	s := newSoak(t, length)
	fmt.Printf("soak: to continue after a stop, repeat the command with WINDTUNNEL_SOAK_SEED=%d WINDTUNNEL_FAILURES=%s\n",
		s.Seed, textlayout.ShellWord(filepath.Dir(s.Dir)))
	tally, err := s.Run()
	if err != nil {
		t.Fatal(err)
	}
	if s.Shard.Count > 1 {
		if all, err := s.Merge(); err != nil {
			fmt.Printf("soak: the summary covers only shard %s; %v\n", &s.Shard, err)
		} else {
			fmt.Printf("soak: the summary covers all %d shards\n", s.Shard.Count)
			tally = all
		}
	}
	fmt.Println("soak:", tally.Summary())
	for _, problem := range tally.Problems() {
		t.Error(problem)
	}
}

func newSoak(t *testing.T, length string) *soak.Soak {
	limit, err := soak.ParseLimit(length)
	if err != nil {
		t.Fatalf("WINDTUNNEL_SOAK: %v", err)
	}
	s := &soak.Soak{Limit: limit, Build: build.ID(), Workers: runtime.GOMAXPROCS(0), Log: os.Stdout, Draw: example, Try: tryDrawn}
	if err := s.Shard.Set(cmp.Or(os.Getenv("WINDTUNNEL_SOAK_SHARD"), "1/1")); err != nil {
		t.Fatalf("WINDTUNNEL_SOAK_SHARD: %v", err)
	}
	s.Seed, s.Dir = soakSeed(t, s.Shard.Count), failures(t, "soak")
	if *findMarks != "" {
		s.Workers, s.Try = 1, markFinder(t, s.Dir) // marks are global
	}
	return s
}

func soakSeed(t *testing.T, shards int) int {
	text := os.Getenv("WINDTUNNEL_SOAK_SEED")
	if text == "" && shards > 1 {
		t.Fatal("the shards of a soak need the same seed: set WINDTUNNEL_SOAK_SEED")
	}
	if text == "" {
		return int(time.Now().UnixNano())
	}
	seed, err := strconv.ParseInt(strings.TrimSpace(text), 0, 0)
	if err != nil {
		t.Fatalf("WINDTUNNEL_SOAK_SEED must be a whole number, decimal or 0x: %v", err)
	}
	return int(seed)
}

// markFinder returns a tryDrawn that also saves the cheapest scenario for each of -find-marks.
func markFinder(t *testing.T, dir string) func(*spec.Scenario) soak.Outcome {
	cheapest := map[string]uint64{} // in events, by mark
	return func(s *spec.Scenario) (o soak.Outcome) {
		reached := mark.Record(func() { o = tryDrawn(s) })
		for name := range strings.SplitSeq(*findMarks, ",") {
			isCheapest := cheapest[name] == 0 || o.Events < cheapest[name]
			if !reached[name] || o.Failure != "" || !isCheapest {
				continue
			}
			cheapest[name] = o.Events
			found := *s
			found.Name = name
			replay, err := soak.Save(&found, dir)
			if err != nil {
				t.Error(err)
			}
			fmt.Printf("soak: reached %s in %d events\n  %s\n", name, o.Events, replay)
		}
		return o
	}
}
