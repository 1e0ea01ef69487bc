package cause_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: a client that is stuck for a known reason gets that cause, and not the wait that it spent most time in.
func TestCauseOfAnObstacle(t *testing.T) {
	for name, says := range map[string]string{
		"restart-between-two-rebalances": "before it asked for the second rebalance",
		"no-acks-behind-a-nat":           "connections.max.idle.ms = 540000",
	} {
		s := scenariotest.Open(t, "../../../scenarios/testdata/regressions/"+name+".yaml")
		out, err := runner.Run(s, runner.Options{Seed: uint64(s.Seed)}) // a regression names the seed that reaches its state
		if err != nil {
			t.Fatal(err)
		}
		r := out.Result
		if !slices.ContainsFunc(r.Causes, func(c reports.Cause) bool { return strings.Contains(record(&c), says) }) {
			t.Error(reports.Text(r, false))
		}
	}
}
