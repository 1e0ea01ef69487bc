package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// Goal: --patch replaces an earlier patch, but never a file of the user's.
func TestPatchPath(t *testing.T) {
	testtier.Long(t)
	file, dir := scenarioFile(t, "sound", ""), t.TempDir()
	for _, command := range []string{"check", "fix"} {
		simrun(t, command, file, "--patch", file).want(t, 2, "which is an input")
		simrun(t, command, file, "--patch", filepath.Join(dir, "missing", "p")).want(t, 2, "create the parent directory")
	}
	path := filepath.Join(dir, "fixes.patch")
	for range 2 {
		simrun(t, "fix", file, "--patch", path).want(t, 0, "changes nothing")
	}
	if _, err := os.Stat(path); err != nil {
		t.Error(err)
	}
}
