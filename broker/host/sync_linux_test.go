package host

import (
	"encoding/binary"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/windtunnel/windtunnel/broker/edge"
	"golang.org/x/sys/unix"
)

// Goal: what the machine takes for stable is: a process that is killed does not tell, and no test
// takes the power away. Method: the kernel refuses to sync a pipe, so that whoever tries hears of it.
func TestSyncsReachTheKernel(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"pipe", "checkpoint.tmp"} {
		if err := unix.Mkfifo(filepath.Join(dir, name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	f := newFiles(newVolumes([]string{dir}), new(edge.Pool), slog.New(slog.DiscardHandler))
	defer f.closeAll()
	var got []edge.DiskError
	var w diskRound
	w.perform(f, []edge.DiskOp{
		{Kind: edge.OpOpen, File: 1, Path: "pipe"},
		{Kind: edge.OpOpen, File: 2, Path: "log"},
		{Kind: edge.OpSync, File: 1},
		{Kind: edge.OpSync, File: 1}, // does for both
		{Kind: edge.OpSync, File: 2}, // but not this one
		{Kind: edge.OpSyncDir, Path: "pipe"},
		{Kind: edge.OpReplaceFile, Path: "checkpoint"},
	})
	for i := range w.results {
		got = append(got, w.results[i].event.Disk.Err)
	}
	want := []edge.DiskError{edge.DiskOK, edge.DiskOK, edge.ErrIO, edge.ErrIO, edge.DiskOK, edge.ErrIO, edge.ErrIO}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	if _, err := os.Stat(filepath.Join(dir, "checkpoint")); err == nil {
		t.Error("what could not be synced has taken the file's place")
	}
}

// Goal: a file that has replaced another is still there after a power loss. Method: the kernel tells
// who opens the directory; there is nothing else to be done with it than to sync it.
func TestReplacedNamesAreSynced(t *testing.T) {
	dir := t.TempDir()
	watch, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = unix.Close(watch) }()
	if _, err := unix.InotifyAddWatch(watch, dir, unix.IN_MOVED_TO|unix.IN_OPEN); err != nil {
		t.Fatal(err)
	}
	var r edge.DiskResult
	f := newFiles(newVolumes([]string{dir}), new(edge.Pool), slog.New(slog.DiscardHandler))
	f.perform(&edge.DiskOp{Kind: edge.OpReplaceFile, Path: "checkpoint"}, &r)
	events := make([]byte, 4096)
	n, err := unix.Read(watch, events)
	if err != nil || r.Err != edge.DiskOK {
		t.Fatalf("%v, %v", r.Err, err)
	}
	var got []uint32
	for events = events[:n]; len(events) > 0; events = events[unix.SizeofInotifyEvent+binary.NativeEndian.Uint32(events[12:]):] {
		got = append(got, binary.NativeEndian.Uint32(events[4:]))
	}
	want := []uint32{unix.IN_OPEN, unix.IN_MOVED_TO, unix.IN_OPEN | unix.IN_ISDIR}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}
