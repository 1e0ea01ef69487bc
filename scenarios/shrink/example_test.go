package shrink_test

import (
	"fmt"
	"log"
	"os"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/runner"
	"github.com/windtunnel/windtunnel/scenarios/shrink"
)

// Reduce a scenario that fails with seed 7 to a smaller one that still fails.
func Example() {
	text, err := os.ReadFile("failing.yaml")
	if err != nil {
		log.Fatal(err)
	}
	s, err := scenarios.Load(text, "failing.yaml")
	if err != nil {
		log.Fatal(err)
	}
	smaller := shrink.Shrink(s, 7, func(candidate *scenarios.Scenario, seed uint64) bool {
		outcome, err := runner.Run(candidate, runner.Options{Seed: seed})
		return err == nil && outcome.Result.Verdict == reports.Fail
	})
	fmt.Printf("%s", scenarios.Marshal(smaller))
}
