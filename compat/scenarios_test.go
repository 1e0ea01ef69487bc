package compat

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Every valid scenario file of the release is still valid, and every shipped one still has its name.
func TestScenarioFiles(t *testing.T) {
	if *record {
		recordScenarios(t)
	}
	dir := unpack(t, "scenarios")
	files, err := filepath.Glob(filepath.Join(dir, "*", "*.yaml"))
	check(t, err)
	if len(files) == 0 {
		t.Fatal("testdata/scenarios.zip is empty")
	}
	args := append([]string{"validate"}, files...)
	for _, file := range files {
		if filepath.Base(filepath.Dir(file)) == "scenarios" {
			args = append(args, strings.TrimSuffix(filepath.Base(file), ".yaml"))
		}
	}
	if out, status := run(t, command(t, current(t, "simrun"), args...)); status != 0 {
		t.Errorf("simrun validate: exit status %d\n%s", status, out)
	}
}

func recordScenarios(t *testing.T) {
	dir := t.TempDir()
	for _, from := range []string{"scenarios", "scenarios/museum", "scenarios/testdata", "scenarios/testdata/regressions"} {
		files, err := filepath.Glob(filepath.Join(released(t, "src"), from, "*.yaml"))
		check(t, err)
		for _, file := range files {
			if _, status := run(t, command(t, released(t, "simrun"), "validate", file)); status != 0 {
				continue
			}
			text, err := os.ReadFile(file)
			check(t, err)
			writeFile(t, filepath.Join(dir, filepath.Base(from), filepath.Base(file)), text)
		}
	}
	pack(t, "scenarios", dir)
}
