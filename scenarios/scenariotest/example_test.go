package scenariotest_test

import (
	"testing"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// A test of your own scenario. scenariotest fails the test if the file is invalid.
func Example() {
	testOutage := func(t *testing.T) {
		outcome, err := runner.Run(scenariotest.Open(t, "testdata/outage.yaml"), runner.Options{Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		if outcome.Result.Verdict != reports.Pass {
			t.Error(reports.Text(outcome.Result, false))
		}
	}
	_ = testOutage // in your package, this function is TestOutage
}
