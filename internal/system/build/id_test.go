package build

import (
	"os"
	"path/filepath"
	"testing"
)

// Builds with the same Version have different IDs if one byte of the executable differs.
func TestIDFollowsTheExecutable(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	program, err := os.ReadFile(self)
	if err != nil {
		t.Fatal(err)
	}
	idOfCopy := func() string {
		path := filepath.Join(t.TempDir(), "copy")
		if err := os.WriteFile(path, program, 0o600); err != nil {
			t.Fatal(err)
		}
		sum, err := hashFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return Version() + ", executable " + sum
	}
	if got := idOfCopy(); got != ID() {
		t.Errorf("a copy is %q, the original %q", got, ID())
	}
	program[len(program)/2]++
	if got := idOfCopy(); got == ID() {
		t.Errorf("a changed executable is also %q", got)
	}
}
