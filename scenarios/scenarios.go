// Package scenarios holds the shipped scenarios, and loads and validates scenario files.
//
// [Load] turns the text of a file into a [Scenario], which package runner simulates and package real runs on real processes.
// The loader never fills a gap by guessing. What it does not understand is an [Error] with the file, line and column,
// the offending text and the nearest valid word.
//
// docs/appendix/scenarios.md describes every key. To change a key from Go, pass a [Setting] to [LoadWith].
package scenarios

import (
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

type (
	// Scenario is one loaded and checked file, with defaults filled in and Kafka properties parsed.
	Scenario = spec.Scenario
	// Error is one mistake in a scenario file, with its place.
	Error = yamltree.Error
	// Setting overrides one key or Kafka property of a scenario file, as simrun's --set does.
	Setting = yamltree.Setting
	// SettingError is a Setting with a wrong path or value.
	SettingError = yamltree.SettingError
)

// Load reads and checks a scenario. name is used in errors and reports, and traces are looked for
// beside it. The error is an [*Error], whose Next leads to the file's other errors.
func Load(data []byte, name string) (*Scenario, error) { return spec.Load(data, name) }

// LoadWith loads a scenario file with the settings applied in order.
// The error is a [*SettingError] if one setting is at fault, and otherwise an [*Error] that points into data.
func LoadWith(data []byte, name string, settings []Setting) (*Scenario, error) {
	return spec.LoadWith(data, name, settings)
}

// Marshal writes a Scenario as a file that [Load] reads back to the same Scenario.
// Keys that hold their default are left out, and the secrets in a program's commands are hidden.
func Marshal(s *Scenario) []byte { return spec.Marshal(s) }
