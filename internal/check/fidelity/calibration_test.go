package fidelity

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: a report names the calibration's misses for its libraries and releases, and no others.
func TestMissesReachTheirReports(t *testing.T) {
	rows := []MissedRow{
		{Library: "sarama", Misses: []reports.CalibrationMiss{{Scenario: "a", Figure: "errors"}, {Scenario: "a", Figure: "lost"}}},
		{Library: "sarama", Misses: []reports.CalibrationMiss{{Scenario: "b", Figure: "errors"}}},
		{Release: "3.6", Misses: []reports.CalibrationMiss{{Scenario: "c", Figure: "produce gap"}}},
	}
	const a, b, old = "a of sarama", "b of sarama", "c of Kafka 3.6"
	for _, c := range []struct {
		release, client string
		want            []string
	}{
		{"4.4", "java", nil}, {"3.9", "kafkajs", nil}, {"4.4", "IBM/sarama", []string{a, a, b}},
		{"3.6", "java", []string{old}}, {"3.6.2", "sarama", []string{a, a, b, old}},
	} {
		s := scenariotest.Parse(t, fmt.Sprintf(`
name: misses
duration: 1s
cluster: { release: %q, zones: [a], controllers: 1, brokers: 3 }
topics: { orders: { partitions: 1, replication.factor: 3 } }
workload: { producers: [{ name: shop, client: %q, topic: orders, rate: 1/s }] }`, c.release, c.client))
		var got []string
		for _, miss := range outOfTolerance(plan.Compile(s).Only(), rows) {
			got = append(got, miss.Scenario+" of "+miss.Of)
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s on %s: %s", c.client, c.release, diff)
		}
	}
}

// Goal: a report names only the misses that were measured under a kind of fault that its scenario has.
func TestMissesFollowTheFault(t *testing.T) {
	row := MissedRow{Library: "sarama"}
	for _, name := range []string{"kill-leader", "kill-coordinator", "two-brokers-down", "pause-leader", "cut-off-leader", "rolling-restart"} {
		row.Misses = append(row.Misses, reports.CalibrationMiss{Scenario: "sarama-" + name, Text: name})
	}
	for fault, want := range map[string][]string{
		"for: 1s, fault: kill, target: { clients: shop-1 }":               nil,
		"for: 1s, fault: kill, target: { leader_of: orders/0 }":           {"kill-leader"},
		"for: 1s, fault: kill, target: { nodes: [broker-1, broker-2] }":   {"kill-leader", "two-brokers-down"},
		"for: 1s, fault: zone_outage, target: { zone: b }":                {"kill-leader"},
		"for: 1s, fault: zone_outage, mode: network, target: { zone: b }": {"cut-off-leader"},
		"for: 1s, fault: pause, target: { node: broker-1 }":               {"pause-leader"},
		"operator: rolling_restart":                                       {"rolling-restart"},
	} {
		s := scenariotest.Parse(t, `
name: misses
duration: 2m
cluster: { zones: [a, b, c], controllers: 3, brokers: 3 }
topics: { orders: { partitions: 1, replication.factor: 3 } }
workload: { producers: [{ name: shop, client: sarama, topic: orders, rate: 1/s }] }
timeline: [{ at: 1s, `+fault+` }]`)
		var got []string
		for _, miss := range outOfTolerance(plan.Compile(s).Only(), []MissedRow{row}) {
			got = append(got, miss.Text)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: %s", fault, diff)
		}
	}
}

// Goal: every stored miss has a kind of fault, so that none appears in unrelated reports.
func TestEveryMissHasAFault(t *testing.T) {
	for _, row := range missedRows() {
		if _, known := row.faultOf(row.Misses[0].Scenario); !known {
			t.Errorf("add %s to calibratedFaults", row.Misses[0].Scenario)
		}
	}
}

// Goal: what was measured at the crash of a coordinator is named for a scenario with a group.
func TestMissOfACoordinator(t *testing.T) {
	if !canCrashCoordinator(planOf(t, plainConsumer, "timeline: [{ at: 1s, for: 5s, fault: kill, target: brokers }]\n")) {
		t.Error("the scenario has a group, and its brokers crash")
	}
}
