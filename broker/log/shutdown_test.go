package log

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// Goal: the clean shutdown file appears when nothing is left to do: whoever boots from
// what is stable at that moment finds the whole log, its producers and its high
// watermark without looking at it. Method: the power goes as soon as the file is there,
// with the checkpoints before all else and behind it.
func TestCleanShutdownFileIsLast(t *testing.T) {
	for _, checkpointsFirst := range []bool{true, false} {
		r := newRig(testConfig())
		r.create()
		for i := range int32(8) {
			r.mustAppend(t, batchOptions{bytes: 300, producer: 5, sequence: i}, 0)
		}
		r.settle()
		r.advance(10 * time.Second) // a checkpoint of the high watermark, which moves on
		r.log().SetHighWatermark(8)
		r.m.writeCheckpoint(&r.c, checkpointHighWatermark)
		r.log().SetHighWatermark(7)
		r.m.Shutdown(&r.c)
		r.collect()
		if _, err := r.append(batchOptions{}, 0); err != ErrStopped {
			t.Fatalf("append to a log that is shut down: %v", err)
		}
		for r.disk.stable[cleanShutdownFile] == nil {
			queue := r.logQueue()
			if i := slices.Index(r.disk.queues, r.m.dirs[0].queue); i >= 0 && (checkpointsFirst || queue < 0) {
				queue = i
			}
			r.one(queue)
		}
		r.disk.powerLoss(r.random)
		r.boot()
		reads := 0
		for len(r.disk.queues) > 0 {
			if strings.HasPrefix(r.disk.pendingOps()[0], "read at") {
				reads++
			}
			r.one(0)
		}
		l := r.log()
		if !r.m.CleanShutdown() || l.EndOffset() != 8 || l.FlushedOffset() != 8 || l.HighWatermark() != 7 || reads > 2 {
			t.Fatalf("clean %v, %s, %d reads", r.m.CleanShutdown(), r.state(), reads)
		}
		if info, err := r.append(batchOptions{bytes: 300, producer: 5, sequence: 7}, 0); err != ErrDuplicate || info.BaseOffset != 7 {
			t.Fatalf("retry of the last batch: %+v, %v", info, err)
		}
	}
}

// What followers have committed while the last files were written is known to the next
// process: clients may have been told.
func TestShutdownKeepsTheLastHighWatermark(t *testing.T) {
	r := newRig(testConfig())
	r.create()
	for i := range int32(8) {
		r.mustAppend(t, batchOptions{bytes: 300, producer: 5, sequence: i}, 0)
	}
	r.settle()
	r.log().SetHighWatermark(5)
	r.m.Shutdown(&r.c)
	r.collect()
	for r.disk.stable[cleanShutdownFile] == nil {
		r.one(0)
		if r.m.stop.phase == stopMarker {
			r.log().SetHighWatermark(8)
		}
	}
	r.settle()
	if !r.m.Stopped() {
		t.Fatal("the shutdown did not end")
	}
	r.disk.powerLoss(r.random)
	r.boot()
	r.settle()
	if !r.m.CleanShutdown() || r.log().HighWatermark() != 8 {
		t.Fatalf("clean %v, %s", r.m.CleanShutdown(), r.state())
	}
}

// Goal: a node whose logs are idle is not kept from stopping by its disk, which may take long to
// sync; and the next start finds all the same. Method: logs with a full segment, an active one
// and a producer are started and stopped twice; the second stop writes nothing of theirs.
func TestIdleLogStopsAtOnce(t *testing.T) {
	r := newRig(testConfig())
	r.create()
	for i := range int32(8) {
		r.mustAppend(t, batchOptions{bytes: 300, producer: 5, sequence: i}, 0)
	}
	r.restart("clean")
	r.disk.submitted = nil
	r.restart("clean")
	for _, op := range r.disk.submitted {
		if strings.Contains(op, "t-0") && (strings.HasPrefix(op, "replacefile") || strings.HasPrefix(op, "sync")) {
			t.Error(op)
		}
	}
	for i, want := range []error{ErrDuplicate, nil} {
		if _, err := r.append(batchOptions{bytes: 300, producer: 5, sequence: int32(7 + i)}, 0); err != want {
			t.Errorf("batch %d: %v, want %v", 7+i, err, want)
		}
	}
	r.restart("clean")
	if r.log().EndOffset() != 9 || !r.m.CleanShutdown() {
		t.Errorf("clean %v, %s", r.m.CleanShutdown(), r.state())
	}
}

// A shutdown in the middle of the recovery ends at once, and is no clean one.
func TestShutdownDuringRecovery(t *testing.T) {
	r := newRig(testConfig())
	r.create()
	r.mustAppend(t, batchOptions{}, 0)
	r.settle()
	r.crash("kill")
	r.boot()
	r.one(0)
	r.m.Shutdown(&r.c)
	r.collect()
	if !r.m.Stopped() {
		t.Fatal("the shutdown waits for the recovery")
	}
	r.restart("kill")
	if r.m.CleanShutdown() || r.log().EndOffset() != 1 {
		t.Fatalf("clean %v, %s", r.m.CleanShutdown(), r.state())
	}
}

// Goal: a follower's late truncation leaves a closed log alone, because the next process trusts the files of a clean shutdown.
func TestClosedLogIsNotTruncated(t *testing.T) {
	r := newRig(testConfig())
	r.create()
	for i := range int32(8) {
		r.mustAppend(t, batchOptions{bytes: 300, producer: 5, sequence: i}, 0)
	}
	r.settle()
	r.m.Shutdown(&r.c)
	r.collect()
	for r.m.stop.phase == stopFlushing {
		r.one(0)
	}
	r.log().TruncateTo(&r.c, 3)
	r.log().TruncateFullyAndStartAt(&r.c, 20)
	r.collect()
	r.settle()
	r.disk.powerLoss(r.random)
	r.boot()
	r.settle()
	if !r.m.CleanShutdown() || r.log().StartOffset() != 0 || r.log().EndOffset() != 8 {
		t.Fatalf("clean %v, %s", r.m.CleanShutdown(), r.state())
	}
}
