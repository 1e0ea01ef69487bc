package log

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
)

// Goal: a topic deleted and created again while writes are in flight leaves the
// new log alone. Method: delete at every point of the old log's operations.
func TestRecreateWhileBusy(t *testing.T) {
	for point := range 40 {
		r := newRig(testConfig())
		r.create()
		for range 6 {
			r.mustAppend(t, batchOptions{bytes: 300}, 0)
		}
		for range point {
			if len(r.disk.queues) > 0 {
				r.one(0)
			}
		}
		old := r.log()
		r.m.Delete(&r.c, thePartition)
		if _, err := old.Append(&r.c, edge.NewBuffer(nil), 0, 0, 0); err != ErrDeleted {
			t.Fatalf("append to a deleted log: %v", err)
		}
		r.create()
		r.mustAppend(t, batchOptions{bytes: 10}, 4)
		r.settle()
		r.advance(5 * time.Second)
		if len(r.disk.open) != 1 {
			t.Fatalf("point %d: %d files are open", point, len(r.disk.open))
		}
		r.restart("clean")
		if l := r.log(); l.EndOffset() != 1 || len(r.m.Logs()) != 1 || r.out.Halt != "" {
			t.Fatalf("point %d: new log ends at %d, %d logs, %s", point, l.EndOffset(), len(r.m.Logs()), r.out.Halt)
		}
		for p := range r.disk.entries {
			if isDeletedDir(dirOf(p)) {
				t.Fatalf("point %d: %s is left", point, p)
			}
		}
	}
}

// Goal: a topic that is deleted and created again does not inherit what the
// checkpoints said of the old one: its log start would throw the new records away,
// its recovery point would vouch for them. Method: the power goes right after.
func TestRecreatedLogIsBelieved(t *testing.T) {
	cfg := testConfig()
	cfg.TopicDefaults.CleanupPolicy = config.CleanupDelete | config.CleanupCompact
	r := newRig(cfg)
	r.create()
	r.fill(t, 8)
	r.settle()
	r.log().SetHighWatermark(8)
	r.log().AdvanceStart(&r.c, 5)
	r.collect()
	r.advance(2 * time.Minute)
	if point, start := r.checkpointed(t, recoveryPointFile), r.checkpointed(t, startOffsetFile); point == 0 || start != 5 {
		t.Fatalf("the checkpoints say recovery point %d and log start %d", point, start)
	}
	r.m.Delete(&r.c, thePartition)
	r.collect()
	r.settle()
	for _, path := range []string{recoveryPointFile, startOffsetFile, highWatermarkFile, cleanerOffsetFile} {
		if file := r.disk.entries[path]; file == nil || strings.Contains(string(file.data), "t 0 ") {
			t.Errorf("%s still tells of the log: %v", path, file)
		}
	}
	r.create()
	r.fill(t, 2)
	r.log().Flush(&r.c)
	r.collect()
	r.settle()
	r.restart("power")
	if l := r.log(); l.StartOffset() != 0 || l.EndOffset() != 2 || l.HighWatermark() != 0 {
		t.Fatalf("the new log is %d to %d, high watermark %d", l.StartOffset(), l.EndOffset(), l.HighWatermark())
	}
}

// Goal: nor does it while those checkpoints are still on their way, or were when the
// power went. Method: the manager's queue, which carries them, stands still while all
// else is done; the new log takes nothing then, and what it has synced later is there
// after a power loss. Or the power goes with the renamed directory on disk and the
// checkpoints not; the log is then created behind the next boot.
func TestRecreatedLogWaitsForCheckpoints(t *testing.T) {
	for _, crash := range []bool{false, true} {
		r := newRig(testConfig())
		r.create()
		r.fill(t, 8)
		r.settle()
		r.log().SetHighWatermark(8)
		r.log().AdvanceStart(&r.c, 5)
		r.log().Flush(&r.c)
		r.collect()
		r.advance(2 * time.Minute)
		r.m.Delete(&r.c, thePartition)
		r.collect()
		if crash {
			r.settleBut(r.m.dirs[0].queue)
			r.restart("power")
			if r.log() != nil {
				t.Fatal("the log is back")
			}
			r.create()
		} else {
			r.create()
			r.settleBut(r.m.dirs[0].queue)
			if _, err := r.append(batchOptions{bytes: 300}, 0); !errors.Is(err, ErrRebuilding) {
				t.Fatalf("an append before the checkpoints are written: %v", err)
			}
			r.settle()
		}
		r.fill(t, 6)
		r.log().Flush(&r.c)
		r.collect()
		r.settle()
		r.restart("power")
		if l := r.log(); l.StartOffset() != 0 || l.EndOffset() != 6 || l.HighWatermark() != 0 {
			t.Fatalf("crash %v: the new log is %d to %d, high watermark %d", crash, l.StartOffset(), l.EndOffset(), l.HighWatermark())
		}
	}
}

// Goal: a replica may hear that its leader's log begins later while its own, new one still
// waits for the checkpoints: it begins there, and waits on. Method: as above, with starts
// below and above what the checkpoints tell of the deleted log.
func TestRecreatedLogBeginsWhereItsLeadersDoes(t *testing.T) {
	for _, start := range []int64{3, 20} {
		r := newRig(testConfig())
		r.create()
		r.fill(t, 8)
		r.log().SetHighWatermark(8)
		r.settle()
		r.log().AdvanceStart(&r.c, 5)
		r.log().Flush(&r.c)
		r.collect()
		r.advance(2 * time.Minute)
		r.m.Delete(&r.c, thePartition)
		r.create()
		r.settleBut(r.m.dirs[0].queue)
		r.log().TruncateFullyAndStartAt(&r.c, start)
		r.collect()
		checkTrust(t, r)
		r.settle()
		checkTrust(t, r)
		if l := r.log(); !l.Usable() || !slices.Contains(r.changes, Change{l, Truncated}) {
			t.Fatalf("the log that begins at %d is never told to be complete", start)
		}
		r.fill(t, 6)
		r.log().Flush(&r.c)
		r.collect()
		r.settle()
		r.restart("power")
		if l := r.log(); l.StartOffset() != start || l.EndOffset() != start+6 {
			t.Fatalf("the log that begins at %d is %d to %d", start, l.StartOffset(), l.EndOffset())
		}
	}
}
