package fidelity

import (
	"fmt"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: another version of a library is always named, and keeps an expectation about retries from passing.
func TestOtherVersionOfALibrary(t *testing.T) {
	const text = `
name: version
duration: 9s
cluster: { zones: [a], controllers: 1, brokers: 3 }
topics: { orders: { partitions: 1, replication.factor: 3 } }
workload: { producers: [{ name: shop, client: %q, topic: orders, rate: 1/s, config: { enable.idempotence: true, acks: all } }] }
%s`
	const fault = "timeline: [{ at: 1s, fault: reset_connections, target: { clients: shop } }]\n"
	for _, c := range []struct {
		client, rest, metric string
		names, doubts        int
	}{
		{"librdkafka@1.9.2", fault, "reordered_records", 1, 1},
		{"librdkafka@2.1", fault, "broker_duplicates", 1, 1},
		{"librdkafka@1.9.2", fault + "expect: { safety: [no_reorder] }", "", 1, 1},
		{"librdkafka@1.9.2", fault + "expect: { safety: [no_broker_duplicates] }", "", 1, 1},
		{"librdkafka@1.9.2", fault, "produce_errors", 1, 0},
		{"librdkafka@1.9.2", "", "reordered_records", 1, 0},
		{"librdkafka@v2.16.2", fault, "reordered_records", 0, 0},
	} {
		s := plan.Compile(scenariotest.Parse(t, fmt.Sprintf(text, c.client, c.rest))).Only()
		doubts := Doubts(s, &reports.Result{Thresholds: []reports.Threshold{{Metric: c.metric}}})
		if len(namesOfOtherVersions(s)) != c.names || len(doubts) != c.doubts {
			t.Errorf("%+v: %v, %v", c, namesOfOtherVersions(s), doubts)
		}
	}
}
