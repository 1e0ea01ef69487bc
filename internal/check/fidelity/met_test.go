package fidelity

import (
	"fmt"
	"testing"

	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: a run in which a broker has closed a hole that Kafka keeps does not pass, unless the scenario accepts that.
func TestHoleInARecoveredLog(t *testing.T) {
	for _, c := range []struct {
		hasCut bool
		rest   string
		doubts int
	}{{false, "", 0}, {true, "", 1}, {true, "expect: { accept_gaps: [hole-after-roll] }", 0}} {
		s := plan.Compile(scenariotest.Parse(t, fmt.Sprintf(template, -1, "{ name: c, group: g, topic: orders }", c.rest))).Only()
		var hazards Hazards
		hazards.Watch("broker-1", &log.Hazards{HasCutAtHole: c.hasCut})
		hazards.Watch("broker-2", &log.Hazards{})
		r := &reports.Result{Fidelity: Describe(s)}
		hazards.ReportMet(r.Fidelity)
		if got := Doubts(s, r); len(got) != c.doubts || (len(r.Fidelity.NotModelled) == 1) != c.hasCut {
			t.Errorf("%+v: %+v, %+v", c, got, r.Fidelity.NotModelled)
		}
	}
}

// Goal: each sign of a broker names its own difference, and no other.
func TestEachSignNamesItsDifference(t *testing.T) {
	for id, sign := range map[string]*log.Hazards{
		"full-index-in-fetch": {HasFilledIndexInFetch: true}, "log-in-two-directories": {HasFoundLogTwice: true},
		"nothing-pending-upload": {HasNothingPendingUpload: true}, "sessions-before-registration": {HasOutlastedSession: true},
	} {
		var hazards Hazards
		hazards.Watch("broker-1", sign)
		r := &reports.Result{Fidelity: new(reports.Fidelity)}
		hazards.ReportMet(r.Fidelity)
		if met := metInRun(r); len(met) != 1 || met[0].ID != id {
			t.Errorf("%s: %+v", id, met)
		}
	}
}
