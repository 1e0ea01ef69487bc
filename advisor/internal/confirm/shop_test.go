package confirm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/real"
)

// Goal: of the drills of the sample repository, Apache Kafka refuses only those that need a simulated disk or new addresses.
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
		if s, err := d.Apply(shop); err == nil && real.CheckForKafka(s) == nil {
			runnable = append(runnable, d.Name)
		} else if err == nil {
			refused = append(refused, d.Name)
		}
	}
	if slices.Sort(refused); len(runnable) < 16 || fmt.Sprint(refused) != "[new-addresses noise-disk slow-disk]" {
		t.Errorf("Kafka runs %v, and refuses %v", runnable, refused)
	}
}
