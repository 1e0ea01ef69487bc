package swarm

import (
	"flag"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

var markSeeds = flag.Uint64("mark-seeds", 1, "how many seeds of a regression to try until one reaches its mark")

// quickRegressions are short ones about replication, groups, transactions and share groups.
var quickRegressions = []string{"acked-and-truncated", "commit-without-a-membership", "transaction-that-was-forgotten", "letters-that-wait"}

func eachRegression(t *testing.T, test func(t *testing.T, name, file string)) {
	t.Helper()
	files, err := filepath.Glob("../../../scenarios/testdata/regressions/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no regressions: %v", err)
	}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".yaml")
		t.Run(name, func(t *testing.T) {
			testtier.LongUnless(t, slices.Contains(quickRegressions, name) || *markSeeds > 1)
			test(t, name, file)
		})
	}
}

func tryRegression(t *testing.T, s *spec.Scenario, file string, seed uint64) {
	t.Helper()
	if j := Try(s, seed); j.Failed {
		t.Errorf("%s\n%s\nsimrun %s --set cluster.behavior=%s --seed %d", j.Kind, j.Text, file, s.Cluster.Behavior, seed)
	}
}

// Goal: what has been found once is not found again, and its scenario still reaches the code that it is about.
// Method: the smallest scenario of every finding, with its seed, judged as the random ones are. Marks are global, so
// nothing runs in parallel.
func TestRegressions(t *testing.T) {
	eachRegression(t, func(t *testing.T, name, file string) {
		s := scenariotest.Open(t, file)
		first := uint64(s.Seed)
		for seed := first; seed < first+*markSeeds; seed++ {
			if !mark.Record(func() { tryRegression(t, s, file, seed) })[name] {
				continue
			}
			if seed != first {
				t.Errorf("%s reaches its mark with seed %d: put that in the file", file, seed)
			}
			return
		}
		t.Errorf("the run does not reach the mark %q; look for a seed that does with -mark-seeds 200, or for a scenario with a soak and -find-marks", name)
	})
}

// Goal: the regressions also hold under the behavior that users get.
func TestRegressionsAsKafka(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	eachRegression(t, func(t *testing.T, _, file string) {
		t.Parallel()
		s := scenariotest.OpenWith(t, file, yamltree.Setting{Path: "cluster.behavior", Value: "apache-kafka"})
		tryRegression(t, s, file, uint64(s.Seed))
	})
}
