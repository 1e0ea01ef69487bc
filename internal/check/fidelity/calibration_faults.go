package fidelity

import (
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// calibratedFault is what happens in a scenario of the calibration.
type calibratedFault struct {
	words    string
	occursIn func(*scenario) bool
}

// calibratedFaults is keyed by the scenario's name without its library. A miss of any other scenario is named whatever the faults are.
var calibratedFaults = map[string]calibratedFault{
	"kill-leader":         {"the crash of a leader", hitsNodes(spec.TakesDown)},
	"kill-follower":       {"the crash of a follower", hitsNodes(spec.TakesDown)},
	"kill-coordinator":    {"the crash of a group coordinator", canCrashCoordinator},
	"two-brokers-down":    {"the crash of two of three brokers", canCrashSeveralBrokers},
	"pause-leader":        {"a frozen leader", hitsNodes(spec.Freezes)},
	"pause-controller":    {"a frozen controller", freezesController},
	"cut-off-leader":      {"a leader that is cut off", hitsNodes(spec.CutsNetwork)},
	"restart-coordinator": {"the restart of a group coordinator", hitsNodes(spec.Restarts)},
	"rolling-restart":     {"a rolling restart", hitsNodes(spec.OneAtATime)},
}

func (r *MissedRow) faultOf(name string) (fault calibratedFault, known bool) {
	fault, known = calibratedFaults[strings.TrimPrefix(name, r.Library+"-")]
	return fault, known
}

func hitsNodes(trait spec.Trait) func(*scenario) bool {
	return func(s *scenario) bool {
		return anyEvent(s, func(e *event) bool { return e.Has(trait) && e.Target.Kind != spec.TargetClients })
	}
}

func freezesController(s *scenario) bool {
	return anyEvent(s, func(e *event) bool {
		return e.Has(spec.Freezes) && (e.Target.Kind == spec.TargetActiveController || e.Target.Kind == spec.TargetControllers)
	})
}

// canCrashCoordinator needs a consumer, because the broker that crashes in that calibration leads no partition of the topic.
func canCrashCoordinator(s *scenario) bool {
	return len(s.Workload.Consumers) > 0 && hitsNodes(spec.TakesDown)(s)
}

func canCrashSeveralBrokers(s *scenario) bool {
	crashes := 0
	for i := range s.Timeline {
		if e := &s.Timeline[i]; e.Has(spec.TakesDown) {
			crashes += brokersHitAtMost(s, e)
		}
	}
	return crashes > 1
}

func brokersHitAtMost(s *scenario, e *event) (brokers int) {
	switch e.Target.Kind {
	case spec.TargetClients, spec.TargetActiveController, spec.TargetControllers:
		return 0
	case spec.TargetLeaderOf, spec.TargetFollowerOf, spec.TargetCoordinatorOf, spec.TargetOne:
		return 1
	}
	for _, n := range s.Nodes {
		inOtherZone := e.Target.Kind == spec.TargetZone && n.Zone != e.Target.Zone
		notNamed := len(e.Target.Nodes) > 0 && !slices.Contains(e.Target.Nodes, n.Name)
		if !n.Controller && !inOtherZone && !notNamed {
			brokers++
		}
	}
	return brokers
}
