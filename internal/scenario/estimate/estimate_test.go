package estimate

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: an estimate follows what drives the cost. Ten times the duration takes about ten times the CPU time and
// temporary space but little more memory, and a scale model takes a fraction.
func TestEstimateFollowsTheLoad(t *testing.T) {
	s := scenariotest.Shipped(t, "zone-failure")
	once := Of(plan.Compile(s).Only())
	s.Duration *= 10
	tenfold := Of(plan.Compile(s).Only())
	s.Scale = 20
	model := Of(plan.Compile(s).Only())
	if tenfold.CPU < 9*once.CPU || tenfold.CPU > 10*once.CPU || tenfold.TempBytes < 9*once.TempBytes || 4*tenfold.Memory > 5*once.Memory {
		t.Errorf("%+v for the scenario, %+v for ten times its duration", once, tenfold)
	}
	if model.CPU > tenfold.CPU/5 {
		t.Errorf("%v for a run, %v for its 1/20 model", tenfold.CPU, model.CPU)
	}
}

// Goal: what retention deletes takes no temporary space.
func TestEstimateKnowsRetention(t *testing.T) {
	deleted, kept := Of(plan.Compile(scenariotest.Shipped(t, "billion")).Only()), Of(plan.Compile(scenariotest.Shipped(t, "billion-zone-outage")).Only())
	if deleted.TempBytes > 50e6 || kept.TempBytes < 500e6 {
		t.Errorf("%d bytes with retention.bytes=1, %d with the default", deleted.TempBytes, kept.TempBytes)
	}
}
