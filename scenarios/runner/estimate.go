package runner

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/run/simulated/fast"
	"github.com/windtunnel/windtunnel/internal/scenario/estimate"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Cost is what a run takes on one core of a 2 GHz server.
type Cost = estimate.Cost

// Estimate predicts what one run of a scenario costs, without running it. The figures tell seconds from hours and
// megabytes from gigabytes, and no more.
func Estimate(s *spec.Scenario) Cost {
	if len(s.Clusters) > 0 { // a mirror gives each cluster about the load of the busiest
		var most Cost
		for _, c := range plan.Compile(s).Clusters {
			if cost := costOf(c); cost.CPU > most.CPU {
				most = cost
			}
		}
		n := int64(len(s.Clusters))
		return Cost{CPU: most.CPU * time.Duration(n), Memory: most.Memory * n, InFlight: most.InFlight, TempBytes: most.TempBytes * n}
	}
	return costOf(plan.Compile(s).Only())
}

func costOf(p *plan.Cluster) Cost {
	if p.Fast && fast.MayBurst(p) {
		return estimate.InBursts(p)
	}
	return estimate.Of(p)
}

// MayBurst reports whether a fast run of a scenario would differ from an exact one.
func MayBurst(s *spec.Scenario) bool {
	return slices.ContainsFunc(plan.Compile(s).Clusters, fast.MayBurst)
}
