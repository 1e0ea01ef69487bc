package advisor

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/search/hunt"
	"github.com/windtunnel/windtunnel/scenarios/pool"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

const twoSites = `
name: two-sites
duration: 80s
settle: 30s
cluster:
  zones: [dc1, dc2]
  controllers: { nodes: [dc1, dc1, dc2] }
  brokers: { per_zone: 2, config: { offsets.topic.num.partitions: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 4, config: { min.insync.replicas: 2 } }
workload:
  producers: [{ name: shop, zone: dc2, topic: orders, rate: 3/s, keys: uniform }]
expect:
  during_fault: { produce_unavailability: "max<=45s" }
`

// Goal: a hunt first tries the loss of each zone, if its budget allows that, and lists what one fault breaks first.
func TestHuntBeginsWithSingleFaults(t *testing.T) {
	s, _, err := hunt.Load([]byte(twoSites), "two-sites.yaml", nil)
	if err != nil {
		t.Fatal(err)
	}
	for budget, losesZone := range map[hunt.Budget]bool{{Zones: 1}: true, {Nodes: 1}: false} {
		h, err := hunt.New(s, hunt.Options{Budget: budget, First: SingleFaults(s)}, pool.Engine(runner.Run).Simulate)
		if err != nil {
			t.Fatal(err)
		}
		report := hunt.NewReport()
		record := func(trial hunt.Trial) error {
			report.Add(trial)
			return nil
		}
		if err := h.Search(hunt.Search{Runs: 2, Record: record}); err != nil {
			t.Fatal(err)
		}
		found := report.Findings()
		got := len(found) > 0 && found[0].Faults == 1 && strings.Contains(found[0].Scenario, "broker-2, controller-1, controller-2]")
		if got != losesZone || report.Runs != 2 {
			t.Errorf("with %s, %d runs find %+v", budget, report.Runs, found)
		}
	}
}
