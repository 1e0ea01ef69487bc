// Package compat checks today's code against what the last release recorded in
// testdata: its Go API, command lines, scenario files, reports and a data directory.
// It imports none of today's packages, and only the upgrade test needs the release itself.
package compat

import (
	"archive/zip"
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

var (
	release = flag.String("release", "", "`directory` with the release's programs, and its source in src/")
	record  = flag.Bool("record", false, "write testdata again from -release")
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

// current returns the path of a program built from the working tree.
func current(t *testing.T, program string) string {
	t.Helper()
	path := filepath.Join(binDir, program)
	if _, err := os.Stat(path); err == nil {
		return path
	}
	if out, err := exec.Command("go", "build", "-C", "..", "-o", path, "./cmd/"+program).CombinedOutput(); err != nil {
		t.Fatalf("build %s: %v\n%s", program, err, out)
	}
	return path
}

// released returns the path of a file of the release.
func released(t *testing.T, name string) string {
	t.Helper()
	if *release == "" {
		t.Fatal("-release DIR is missing; make upgrade and make compat-record pass it")
	}
	path, err := filepath.Abs(filepath.Join(*release, name))
	check(t, err)
	return path
}

// command prepares a program that sees none of the tester's settings or profiles.
func command(t *testing.T, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		prefix, _, _ := strings.Cut(variable, "_")
		return prefix == "WINDTUNNEL" || prefix == "BROKERCTL" || prefix == "KAFKA"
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

// pack stores a directory as testdata/NAME.zip.
func pack(t *testing.T, name, dir string) {
	t.Helper()
	file, err := os.Create(filepath.Join("testdata", name+".zip"))
	check(t, err)
	archive := zip.NewWriter(file)
	check(t, errors.Join(archive.AddFS(os.DirFS(dir)), archive.Close(), file.Close()))
}

// unpack extracts testdata/NAME.zip into a temporary directory.
func unpack(t *testing.T, name string) string {
	t.Helper()
	archive, err := zip.OpenReader(filepath.Join("testdata", name+".zip"))
	check(t, err)
	dir := t.TempDir()
	check(t, errors.Join(os.CopyFS(dir, archive), archive.Close()))
	return dir
}

func writeFile(t *testing.T, path string, data []byte) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(path), 0o755))
	check(t, os.WriteFile(path, data, 0o644))
}
