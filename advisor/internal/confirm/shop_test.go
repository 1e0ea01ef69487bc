package confirm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/support"
	"github.com/windtunnel/windtunnel/scenarios/real"
)

// Goal: Apache Kafka runs every drill of the sample repository in virtual time. In real time it refuses only those that need a
// simulated disk or new addresses.
func TestDrillsOfTheShop(t *testing.T) {
	cluster, err := importer.Read([]string{"../../../examples/shop"}, importer.Options{})
	if err != nil {
		t.Fatal(err)
	}
	text, _, err := cluster.Scenario(importer.Outage{})
	shop, loadErr := spec.Load(text, "shop.yaml")
	if err != nil || loadErr != nil {
		t.Fatal(err, loadErr)
	}
	var runnable, refused []string
	for _, d := range drill.Standard() {
		s, err := d.Apply(shop)
		if err != nil {
			continue
		}
		if reasons := support.Refusals(plan.Compile(s).Only(), support.VirtualKafka); len(reasons) > 0 {
			t.Errorf("%s: %q", d.Name, reasons)
		}
		if real.CheckForKafka(s) == nil {
			runnable = append(runnable, d.Name)
		} else {
			refused = append(refused, d.Name)
		}
	}
	if slices.Sort(refused); len(runnable) < 16 || fmt.Sprint(refused) != "[new-addresses noise-disk slow-disk]" {
		t.Errorf("Kafka runs %v, and refuses %v", runnable, refused)
	}
}
