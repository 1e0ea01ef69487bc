package soak

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
	"github.com/windtunnel/windtunnel/scenarios/shrink"
)

// shrinkEventsMax bounds the work of shrinking one failure to that of about a hundred average runs.
const shrinkEventsMax = 15_000_000

// Save writes a scenario into a directory, and returns the command that replays the scenario.
func Save(s *spec.Scenario, dir string) (replay string, err error) {
	file := filepath.Join(dir, s.Name+".yaml")
	if err := os.WriteFile(file, spec.Marshal(s), 0o644); err != nil {
		return "", fmt.Errorf("the scenario cannot be saved: %w", err)
	}
	return fmt.Sprintf("simrun %s --seed 0x%x", textlayout.ShellWord(file), uint64(s.Seed)), nil
}

// saveFailure returns the outcome with its Replay. A scenario that cannot be saved still counts as a failure.
func (s *Soak) saveFailure(scenario *spec.Scenario, outcome Outcome) Outcome {
	replay, err := Save(scenario, s.Dir)
	if err != nil {
		replay = err.Error()
	}
	outcome.Replay = replay
	return outcome
}

// shrinkFailure returns the smallest scenario that it finds with the same kind of failure, and the outcome of that scenario.
func (s *Soak) shrinkFailure(scenario *spec.Scenario, outcome Outcome) (*spec.Scenario, Outcome) {
	var spent uint64
	smallest := *shrink.Shrink(scenario, uint64(scenario.Seed), func(candidate *spec.Scenario, _ uint64) bool {
		if spent >= shrinkEventsMax {
			return false
		}
		tried := s.Try(candidate)
		spent += tried.Events
		if tried.Failure != outcome.Failure {
			return false
		}
		outcome = tried
		return true
	})
	smallest.Name += "-shrunk"
	return &smallest, outcome
}
