package cli

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: what is written fails for the same reason, with the seed that was asked for, and is as small as that allows.
func TestShrink(t *testing.T) {
	odd, path := scenarioFile(t, "odd", "fail on odd seeds"), filepath.Join(t.TempDir(), "small.yaml")
	simrun(t, "shrink", odd, "--seed", "7", "--out", path).want(t, exitPass, "odd\n", "After:  0 events, 1 client group", "simrun "+path)
	simrun(t, path).want(t, exitFail, "seed 7")
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if s, err := spec.Load(text, path); err != nil || len(s.Cluster.Nodes()) != 2 {
		t.Errorf("%v\n%s", err, text)
	}
}

// Goal: shrink replaces neither its input nor a result that a user has edited.
func TestShrinkKeepsTheUsersFiles(t *testing.T) {
	odd, small := scenarioFile(t, "odd", "fail on odd seeds"), filepath.Join(t.TempDir(), "small.yaml")
	simrun(t, "shrink", odd, "--seed", "7", "--out", odd).want(t, exitInput, "odd.yaml, which is an input")
	simrun(t, "shrink", odd, "--seed", "7", "--out", small).want(t, exitPass, "After:  0 events")
	text, err := os.ReadFile(small)
	if err = errors.Join(err, os.WriteFile(small, append([]byte("# A note.\n"), text...), 0o644)); err != nil {
		t.Fatal(err)
	}
	simrun(t, "shrink", odd, "--seed", "7", "--out", small).want(t, exitInput, "small.yaml", "was changed")
}

func TestNothingToShrink(t *testing.T) {
	odd := scenarioFile(t, "odd", "fail on odd seeds")
	simrun(t, "shrink", odd, "--seed", "8").want(t, exitInput, "odd.yaml passes with seed 8: there is no failure to shrink")
	simrun(t, "shrink", odd, "--seed", "7", "--reason", "lost").want(t, exitInput, `contains "lost"; the first reason is: odd`)
	simrun(t, "shrink", odd, "--seed", "7", "--out", t.TempDir()+"/no/small.yaml").want(t, exitInput, "give another path with --out")
	simrun(t, "shrink").want(t, exitInput, "shrink takes one scenario, not 0")
	simrun(t, "shrink", scenarioFile(t, "impossible", "cannot be built")).want(t, exitInput, "too many brokers")
}
