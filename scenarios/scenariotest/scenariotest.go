// Package scenariotest loads scenarios for tests, which end if one cannot be loaded.
package scenariotest

import (
	"os"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/scenarios"
)

// Parse loads a scenario that stands in the test.
func Parse(tb testing.TB, text string) *spec.Scenario {
	tb.Helper()
	return load(tb, []byte(text), "test.yaml", nil)
}

// Open loads one that stands in a file.
func Open(tb testing.TB, path string) *spec.Scenario {
	tb.Helper()
	text, err := os.ReadFile(path)
	return load(tb, text, path, err)
}

// OpenWith is Open with changes, as --set makes them.
func OpenWith(tb testing.TB, path string, settings ...yamltree.Setting) *spec.Scenario {
	tb.Helper()
	text, err := os.ReadFile(path)
	if err == nil {
		text, err = spec.Apply(text, path, settings)
	}
	return load(tb, text, path, err)
}

// Shipped loads one that comes with the program.
func Shipped(tb testing.TB, name string) *spec.Scenario {
	tb.Helper()
	text, err := scenarios.ReadShipped(name)
	return load(tb, text, name+".yaml", err)
}

func load(tb testing.TB, text []byte, name string, err error) *spec.Scenario {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
	s, err := spec.Load(text, name)
	if err != nil {
		tb.Fatal(err)
	}
	return s
}
