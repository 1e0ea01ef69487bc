package harness

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// Simulate runs a scenario with the seeds from 1 to seeds, and passes each result to use.
func Simulate(ctx context.Context, s *spec.Scenario, seeds int, use func(*reports.Result) error) error {
	for seed := 1; seed <= seeds && ctx.Err() == nil; seed++ {
		outcome, err := runner.Run(s, runner.Options{Seed: uint64(seed)})
		if err == nil {
			err = use(outcome.Result)
		}
		if err != nil {
			return fmt.Errorf("simulate %s with seed %d: %w", s.Name, seed, err)
		}
	}
	return ctx.Err()
}

// Comparison is Kafka's median beside the simulator's range.
type Comparison struct{ Median, Least, Most float64 }

// Compare needs at least one value from each side.
func Compare[N int64 | float64](kafka, simulated []N) Comparison {
	return Comparison{Median: Median(kafka), Least: float64(slices.Min(simulated)), Most: float64(slices.Max(simulated))}
}

// Median needs at least one value.
func Median[N int64 | float64](values []N) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return float64(sorted[(len(sorted)-1)/2]+sorted[len(sorted)/2]) / 2
}

func (c Comparison) nearest() float64 { return min(max(c.Median, c.Least), c.Most) }

// Distance is how far Kafka's median lies outside the simulator's range.
func (c Comparison) Distance() float64 { return math.Abs(c.Median - c.nearest()) }

// toleranceShare is the distance that is allowed, as a share of the range's nearer end.
const toleranceShare = 0.2

// WithinTolerance reports whether the simulator agrees with Kafka.
func (c Comparison) WithinTolerance() bool { return c.Distance() <= toleranceShare*c.nearest() }
