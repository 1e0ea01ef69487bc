package memory

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"testing"
)

// Goal: a temporary file returns what was written, and has no name that a killed process would leave behind.
func TestTempFileLeavesNothing(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	t.Setenv("TMP", dir)
	var f TempFile
	if _, err := f.WriteAt([]byte("abc"), 100); err != nil {
		t.Fatal(err)
	}
	got := make([]byte, 3)
	if _, err := f.ReadAt(got, 100); err != nil || string(got) != "abc" || f.Size() != 103 {
		t.Errorf("read %q of %d bytes: %v", got, f.Size(), err)
	}
	if names, _ := os.ReadDir(dir); len(names) > 0 && runtime.GOOS != "windows" {
		t.Errorf("the open file is named %s", names[0].Name())
	}
	if err := f.Close(); err != nil {
		t.Error(err)
	}
	if names, _ := os.ReadDir(dir); len(names) > 0 {
		t.Errorf("%s is left", names[0].Name())
	}
}

// Goal: the guard notices memory that the process takes after the guard has started.
func TestGuardNoticesGrowth(t *testing.T) {
	debug.FreeOSMemory()
	g := NewGuard(Resident() + 32<<20)
	defer g.Close()
	if g.Exceeded() {
		t.Fatal("exceeded from the start")
	}
	taken := bytes.Repeat([]byte{1}, 64<<20)
	<-g.ended
	if runtime.KeepAlive(taken); !g.Exceeded() {
		t.Error("not exceeded")
	}
}

// Goal: the profile is that of the largest heap, not of the last one.
func TestProfileKeepsThePeak(t *testing.T) {
	const peak = 64 << 20
	p := new(PeakProfile)
	held := make([]byte, peak)
	runtime.GC()
	p.observe()
	runtime.KeepAlive(held)
	atPeak := bytes.Clone(p.snapshot.Bytes())
	runtime.GC()
	if p.observe(); p.live < peak || !bytes.Equal(p.snapshot.Bytes(), atPeak) {
		t.Fatalf("the snapshot is of a heap of %d bytes", p.live)
	}
	unzipped, err := gzip.NewReader(&p.snapshot)
	if err != nil {
		t.Fatal(err)
	}
	if profile, _ := io.ReadAll(unzipped); !bytes.Contains(profile, []byte("TestProfileKeepsThePeak")) {
		t.Error("the profile does not name the function that allocated")
	}
}
