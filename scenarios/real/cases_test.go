//go:build long || jvm

package real

import (
	"math"
	"path/filepath"
	"testing"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: with Kafka's default timeouts, a real run of each file in testdata has the result of its simulation. make
// real-cases runs them on brokerd, and make against-kafka on Apache Kafka.

// cases say what else must be true of each real run.
var cases = map[string]func(simulated, real *reports.Result) bool{
	"unclean-election":    losesAsSimulated,
	"unclean-no-consumer": losesAsSimulated,
	"outage":              stallsAsSimulated,
	"outage-network":      stallsAsSimulated,
	"coop-slow-shortened": func(_, real *reports.Result) bool { return real.Rebalances >= 2 },
	"never-commits":       func(_, real *reports.Result) bool { return len(real.Stuck) == 1 && real.RTOSeconds < 0 },
}

func losesAsSimulated(simulated, real *reports.Result) bool {
	return math.Abs(float64(real.Records.Lost-simulated.Records.Lost)) <= 20 && real.Records.Redelivered == 0
}

func stallsAsSimulated(simulated, real *reports.Result) bool {
	longest := func(r *reports.Result) (seconds float64) {
		for _, u := range r.Unavailability {
			seconds = max(seconds, u.LongestSeconds)
		}
		return seconds
	}
	return math.Abs(longest(real)-longest(simulated)) <= 3
}

// runCase runs a file as simrun --real does.
func runCase(t *testing.T, name string, o Options) {
	s, note := Shorten(scenariotest.Open(t, filepath.Join("testdata", name+".yaml")), DefaultLimits())
	o.Dir, o.Seed = filepath.Join(t.TempDir(), "cluster"), 1
	real, err := Run(t.Context(), s, o)
	if err != nil {
		t.Fatal(err)
	}
	simulated := simulate(t, s)
	t.Log(reports.Worlds(simulated, real, note, false))
	if real.Verdict != simulated.Verdict || real.AnomaliesTotal > 0 || !cases[name](simulated, real) {
		t.Error("the results differ")
	}
}

func TestCasesOnBrokerd(t *testing.T) {
	for name := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runCase(t, name, Options{Brokerd: builtBrokerd()})
		})
	}
}
