package cause_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: a replica that a move never gets in sync has a cause, which names the move and what the replica waits for.
func TestUnfinishedMovesGetTheirCause(t *testing.T) {
	const file = `
name: moves
duration: 5s
cluster: { zones: 1, controllers: 1, brokers: 3, network: { same_zone: 60ms } }
topics: { t: { partitions: 1, replication.factor: 1, replicas: [[1]], history: 50MB } }
workload: { producers: [{ name: p, topic: t, rate: 1/s }] }
timeline: [{ at: 3s, operator: reassign, partition: t/0, to: { nodes: [broker-1, broker-2] }, throttle: 10kB }, %s]
`
	for _, c := range []struct {
		event   string
		verdict reports.Verdict
		kind    reports.CauseKind
		fact    string
	}{
		{"{ at: 3001ms, operator: decommission, target: { node: broker-2 } }", reports.Fail, reports.CauseDowntime, "had decommissioned"},
		{"{ at: 4s, fault: kill, target: { node: broker-2 } }", reports.Inconclusive, reports.CauseDowntime, "was killed"},
		{"", reports.Fail, reports.CauseThrottle, "throttle"},
	} {
		r := simulate(t, scenariotest.Parse(t, fmt.Sprintf(file, c.event)))
		if r.Verdict != c.verdict || len(r.Causes) != 1 {
			t.Fatalf("%+v:\n%s", c, reports.Text(r, false))
		}
		got := r.Causes[0]
		if got.Kind != c.kind || got.Effect != "The move of t-0 to broker-2 never completed." || !strings.Contains(got.Text, c.fact) {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}
