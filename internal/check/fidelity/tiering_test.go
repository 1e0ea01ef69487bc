package fidelity

import (
	"fmt"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: a tiered scenario gets the gaps of tiering that its faults can meet, and is not said to lack tiered storage.
func TestGapsOfTiering(t *testing.T) {
	const text = `
name: tiered
duration: 1m
cluster: { zones: 3, controllers: 3, brokers: { count: 3, config: { remote.log.storage.system.enable: true } } }
topics: { orders: { partitions: 1, replication.factor: 3, config: { remote.storage.enable: true } } }
workload: { producers: [{ name: p, topic: orders, rate: 1/s }] }
timeline: [{ at: 1s, for: 5s, fault: %s }]
`
	for fault, want := range map[string]string{
		"partition, shape: isolate, target: { clients: p }": "storage-plugin",
		"dns, fail: true, target: { node: broker-1 }": "broker-connections storage-plugin remote-metadata " +
			"orphaned-objects network-to-store",
		"object_store, effect: outage":                          "storage-plugin orphaned-objects",
		"kill, target: { node: broker-1 }":                      "storage-plugin remote-metadata orphaned-objects",
		"partition, shape: isolate, target: { node: broker-1 }": "storage-plugin remote-metadata orphaned-objects network-to-store",
	} {
		var got []string
		for _, d := range Unmodelled(plan.Compile(scenariotest.Parse(t, fmt.Sprintf(text, fault))).Only()) {
			got = append(got, d.ID)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", fault, got, want)
		}
	}
	local := strings.NewReplacer("remote.storage.enable: true", "", "%s", "partition, shape: isolate, target: { node: broker-1 }")
	s := plan.Compile(scenariotest.Parse(t, local.Replace(text))).Only()
	for _, d := range ofTiering {
		if d.Scope.contains(s) {
			t.Errorf("a scenario without a tiered topic has the gap %s", d.ID)
		}
	}
}
