// Package compat checks today's code against what each release recorded in testdata: scenario files, reports, shard results, load
// tests, a traffic trace, data directories and an object store, the baselines, drill files and .windtunnel.yaml of simrun check,
// the prices and results of simrun size, the saved cases of simrun test, and the inputs of the GitHub Action.
// The last release has also recorded the flags, keys and names that its manual shows.
// The package imports none of today's packages, and only the upgrade test needs a release itself.
//
// To guard a new release, run make compat-record RELEASE=COMMIT and commit testdata.
package compat

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// binDir holds today's programs, each built when a test first needs it.
var binDir string

func TestMain(m *testing.M) {
	flag.Parse()
	var err error
	if binDir, err = os.MkdirTemp("", "compat"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer func() { _ = os.RemoveAll(binDir) }()
	m.Run()
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// sourceTree stands for the root of the source code where the name of a program is expected.
const sourceTree = "src"

// current returns the path of a program built from the working tree.
func current(t *testing.T, program string) string {
	t.Helper()
	if program == sourceTree {
		return ".."
	}
	path := filepath.Join(binDir, program)
	if _, err := os.Stat(path); err == nil {
		return path
	}
	if out, err := exec.Command("go", "build", "-C", "..", "-o", path, "./cmd/"+program).CombinedOutput(); err != nil {
		t.Fatalf("build %s: %v\n%s", program, err, out)
	}
	return path
}

// command prepares a program that sees none of the tester's settings or profiles.
func command(t *testing.T, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		prefix, _, _ := strings.Cut(variable, "_")
		return prefix == "WINDTUNNEL" || prefix == "BROKERCTL" || prefix == "KAFKA" || prefix == "K6"
	})
	cmd.Env = append(cmd.Env, "HOME="+binDir, "XDG_CONFIG_HOME="+binDir)
	return cmd
}

// run returns a command's output and exit status.
func run(t *testing.T, cmd *exec.Cmd) (output string, status int) {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if exit := new(exec.ExitError); !errors.As(err, &exit) {
		check(t, err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// succeed returns the output of a command that must exit with 0.
func succeed(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	out, status := run(t, cmd)
	if status != 0 {
		t.Fatalf("%s: exit status %d\n%s", cmd, status, out)
	}
	return out
}

func writeFile(t *testing.T, path string, data []byte) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(path), 0o755))
	check(t, os.WriteFile(path, data, 0o644))
}
