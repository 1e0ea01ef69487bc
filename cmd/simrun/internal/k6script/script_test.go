package k6script

import (
	"fmt"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

const scenario = `name: shop
duration: 30s
cluster: { zones: 3, controllers: 3, brokers: { per_zone: 1, config: { min.insync.replicas: 2 } } }
topics: { orders: { partitions: 6, replication.factor: 3, config: { retention.ms: 60000 } } }
workload:
  producers:
    - { name: web, count: 2, topic: orders, rate: 600/m, message_size: 200, config: { acks: 1, compression.type: lz4, max.block.ms: 5 } }
  consumers:
    - { name: billing, group: billing, topic: orders }
timeline: [{ at: 10s, for: 5s, fault: kill, target: { node: broker-1 } }]
expect:
  thresholds: { produce_latency: p99<20ms, rebalances: count<3 }
  during_fault: { produce_unavailability: max<=12s }
`

// Goal: what a scenario says is in the script, or is named as left out.
func TestScript(t *testing.T) {
	s, err := spec.Load([]byte(scenario), "shop.yaml")
	if err != nil {
		t.Fatal(err)
	}
	script, err := Write(s, DefaultPrefix)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`"config":{"min.insync.replicas":"2","retention.ms":"60000"}`, `"load":{"rate":10,"size":200`,
		`"requiredAcks":1,"idempotence":false,"compression":"lz4"`, `healthy = {"kafka_writer_batch_seconds":["p(99)<20"]}`,
		`drill = {"kafka_produce_stall":["value<=12000"]}`, `"kafka_records_lost":["count==0"]`,
		"// - This k6 script does not inject the timeline's kill at 10 s",
		"// - This k6 script ignores these settings of workload.producers.web: max.block.ms",
		"// - This k6 script cannot check expect.thresholds: rebalances",
		`{"name":"produce_unavailability max<=12s","why":"set DRILL=true","outage":true}`,
		`{"name":"produce_latency p99<20ms","why":"this threshold applies only without DRILL=true"}`,
		`{"name":"expect.thresholds: rebalances count<3","why":"only a simulation can check this expectation"}`,
	} {
		if !strings.Contains(string(script.Text), want) {
			t.Errorf("the script lacks %s", want)
		}
	}
	if strings.Contains(string(script.Text), "expect.minimums") {
		t.Error("the script names minimums that the scenario does not have")
	}
	if _, err := Write(s, `"; alert(1)`); err == nil {
		t.Error("a prefix that no topic can have is accepted")
	}
}

// Goal: every counterpart is of a metric that scenarios have.
func TestEveryCounterpartExists(t *testing.T) {
	known := map[string]bool{}
	for _, m := range spec.Metrics() {
		known[m.Name] = true
	}
	for name := range counterparts {
		if !known[name] {
			t.Errorf("there is no metric %s", name)
		}
	}
}

// Goal: the work for a script grows in proportion to the scenario's topics. Allocations stand for the work.
func TestManyTopics(t *testing.T) {
	allocations := func(topics int) float64 {
		var more strings.Builder
		for i := range topics {
			fmt.Fprintf(&more, "t%d: { partitions: 1, replication.factor: 3 },\n  ", i)
		}
		s, err := spec.Load([]byte(strings.Replace(scenario, "topics: { ", "topics: { "+more.String(), 1)), "shop.yaml")
		if err != nil {
			t.Fatal(err)
		}
		return testing.AllocsPerRun(1, func() {
			if _, err := Write(s, DefaultPrefix); err != nil {
				t.Fatal(err)
			}
		})
	}
	if few, many := allocations(30), allocations(300); many > 12*few {
		t.Errorf("%.0f allocations for 30 topics, and %.0f for 300", few, many)
	}
}
