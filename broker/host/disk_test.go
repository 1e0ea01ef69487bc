//go:build unix

package host

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// Goal: what deleted logs have used is forgotten, and what others use is not. Method:
// queues that are used once each, as by a log that is made and deleted, beside one that
// is always in use.
func TestQueuesOfDeletedLogsAreForgotten(t *testing.T) {
	results := make(chan int, 1)
	f := newFiles(newVolumes([]string{t.TempDir()}), new(edge.Pool), slog.New(slog.DiscardHandler))
	d := newDisk(f, func(r []arrival, _ []edge.Slice) { results <- len(r) })
	defer d.close()
	const always = edge.QueueID(0)
	first := d.queue(always)
	for id := always + 1; id < 20*queuesMin; id++ {
		for _, queue := range []edge.QueueID{always, id} {
			d.submit(&edge.DiskOp{Queue: queue, Kind: edge.OpClose})
		}
		d.kick()
		for done := 0; done < 2; {
			done += <-results
		}
	}
	if n := len(d.queues); n > 3*queuesMin {
		t.Errorf("%d queues are left", n)
	}
	if d.queue(always) != first {
		t.Error("a queue that is in use was forgotten")
	}
}

// Goal: however many logs wait for the device, others write into the page cache. Method: a
// pipe that nobody writes to, which takes as long to open as the test wants.
func TestWritersDoNotWaitForSyncs(t *testing.T) {
	dir := t.TempDir()
	pipe := filepath.Join(dir, "pipe")
	if err := unix.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	results := make(chan edge.DiskOpKind, 100)
	d := newDisk(newFiles(newVolumes([]string{dir}), new(edge.Pool), slog.New(slog.DiscardHandler)), func(r []arrival, _ []edge.Slice) {
		for i := range r {
			results <- r[i].event.Disk.Op
		}
	})
	const syncs = 3 * diskWorkers
	for id := range edge.QueueID(syncs) {
		d.submit(&edge.DiskOp{Queue: id, Kind: edge.OpSyncDir, Path: "pipe"})
	}
	d.submit(&edge.DiskOp{Queue: syncs, Kind: edge.OpOpen, File: 1, Path: "log"})
	d.submit(&edge.DiskOp{Queue: syncs, Kind: edge.OpWrite, File: 1, Data: []edge.Slice{edge.NewBuffer([]byte("x")).All()}})
	d.kick()
	select {
	case <-results:
	case <-time.After(10 * time.Second):
		t.Error("a write waits for syncs of other logs")
	}
	writer, err := os.OpenFile(pipe, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	d.close()
	if err := writer.Close(); err != nil || len(results) < syncs {
		t.Errorf("%d results, %v", len(results), err)
	}
}
