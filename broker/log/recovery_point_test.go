package log

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// Goal: a log may be deleted while its segments are being synced beside its queue.
// Method: the syncs come after the directory has got another name.
func TestDeletedWhileSegmentsAreSynced(t *testing.T) {
	r := newRig(testConfig())
	l := r.create()
	r.settle()
	for range 20 {
		r.mustAppend(t, batchOptions{bytes: 200}, 0)
		r.settleBut(l.queue + queueSyncs)
	}
	if len(r.disk.pending[l.queue+queueSyncs]) < 4 {
		t.Fatalf("%d operations wait beside the queue", len(r.disk.pending[l.queue+queueSyncs]))
	}
	r.m.Delete(&r.c, thePartition)
	r.collect()
	r.settleBut(l.queue + queueSyncs)
	r.settle()
	if r.out.Halt != "" {
		t.Fatal(r.out.Halt)
	}
	r.advance(time.Minute)
	if n := len(r.disk.list("")); n != 3 {
		t.Errorf("left in the data directory: %v", r.disk.list(""))
	}
}

// Goal: a sync that began before its segment was cut says nothing of what has been
// written since. Method: it ends when the segment has grown again and its next sync is
// under way.
func TestSyncFromBeforeACut(t *testing.T) {
	r := newRig(testConfig())
	l := r.create()
	r.settle()
	syncs := l.queue + queueSyncs
	fill := func() {
		for len(l.segments) < 2 {
			r.mustAppend(t, batchOptions{bytes: 200}, 0)
			r.settleBut(syncs)
		}
	}
	fill()
	r.one(slices.Index(r.disk.queues, syncs)) // the directory
	early := r.disk.step(slices.Index(r.disk.queues, syncs))
	l.TruncateTo(&r.c, 1)
	r.collect()
	r.settleBut(syncs)
	fill()
	r.m.Disk(&r.c, &early)
	r.collect()
	checkStable(t, r)
	r.settle()
	checkStable(t, r)
	if l.FlushedOffset() < l.segments[0].end {
		t.Errorf("flushed up to %d of %d", l.FlushedOffset(), l.segments[0].end)
	}
}

// Goal: the recovery point of a log that begins anew stays where it was until the old
// segments are gone for good: a power loss brings them back, and the recovery would trust
// what was never synced. Method: what earlier segments wait for ends first, and the
// checkpoint is on disk when the power goes.
func TestRecoveryPointWaitsForDeletion(t *testing.T) {
	for operations := range 20 {
		r := newRig(testConfig())
		l := r.create()
		r.settle()
		r.fill(t, 8)
		r.settleBut(l.queue + queueSyncs)
		l.TruncateFullyAndStartAt(&r.c, 100)
		r.collect()
		r.settleBut(l.queue)
		for range operations {
			if i := slices.Index(r.disk.queues, l.queue); i >= 0 {
				r.one(i)
			}
		}
		r.settleBut(l.queue)
		r.m.writeCheckpoint(&r.c, checkpointRecovery)
		r.collect()
		r.settleBut(l.queue)
		if _, back := r.disk.stable[segmentPath(l.dir, 0, logSuffix)]; back && r.checkpointed(t, recoveryPointFile) > 8 {
			t.Errorf("after %d operations the recovery point is %d, and the old segments may come back", operations, r.checkpointed(t, recoveryPointFile))
		}
	}
}

// Goal: a segment is deleted when the one behind it has its name on the disk, or both may be
// missing, and the log begin later than anybody asked for. Method: nothing has been synced
// beside the log when the power goes.
func TestDeletionWaitsForWhatIsLeft(t *testing.T) {
	const start = 4
	for seed := range uint64(50) {
		r := newRig(testConfig())
		*r.random = *rand.New(rand.NewPCG(seed, 1))
		l := r.create()
		r.settle()
		r.fill(t, 10)
		r.settleBut(l.queue + queueSyncs)
		l.SetHighWatermark(l.EndOffset())
		l.AdvanceStart(&r.c, start)
		r.m.Retention(&r.c)
		r.collect()
		r.settleBut(l.queue + queueSyncs)
		r.restart("power")
		if l := r.log(); l.StartOffset() > start {
			t.Fatalf("seed %d: the log starts at %d, deleted was up to %d", seed, l.StartOffset(), start)
		}
	}
}

// Goal: who writes does not wait until old files are removed, which takes long for large
// ones; nor who writes to a new topic of the same name. Method: what lies on the log's queue
// when they go.
func TestNobodyWaitsForRemovedFiles(t *testing.T) {
	r := newRig(testConfig())
	l := r.create()
	remove := func(what string) {
		t.Helper()
		r.settle()
		before := len(r.disk.entries)
		r.c.Now = r.timers.Next()
		for id, due := r.timers.Pop(r.c.Now); due; id, due = r.timers.Pop(r.c.Now) {
			r.m.Timer(&r.c, id)
		}
		r.collect()
		if n := len(r.disk.pending[l.queue]); n > 0 {
			t.Errorf("%s: %d operations are in front of who writes", what, n)
		}
		if r.settle(); len(r.disk.entries) >= before {
			t.Errorf("%s: nothing is removed", what)
		}
	}
	r.settle()
	r.fill(t, 10)
	r.settle()
	l.SetHighWatermark(5)
	l.AdvanceStart(&r.c, 5)
	r.m.Retention(&r.c)
	r.collect()
	remove("retention")
	r.m.Delete(&r.c, thePartition)
	r.collect()
	remove("deletion")
}

// Goal: the recovery point does not pass a sealed segment before its indexes are stable: a
// recovery would believe what is left of them, and find no time in the segment. Method: the
// power goes behind any operation that full segments ask for, with the checkpoint on disk.
func TestRecoveryPointWaitsForIndexes(t *testing.T) {
	for seed := range testtier.Pick[uint64](t, 300, 3000) {
		cfg := testConfig()
		if seed%2 == 0 {
			cfg.TopicDefaults.FlushMessages = 1
		}
		r := newRig(cfg)
		*r.random = *rand.New(rand.NewPCG(seed, 1))
		operations := r.random.IntN(60)
		l := r.create()
		r.settle()
		for i := range int64(7) {
			r.mustAppend(t, batchOptions{bytes: 300, timestamp: 5_000 * (i + 1)}, 0)
		}
		for n := 0; n < operations && len(r.disk.queues) > 0; n++ {
			r.one(r.random.IntN(len(r.disk.queues)))
		}
		r.m.checkpointNow(&r.c)
		r.collect()
		for i := slices.Index(r.disk.queues, r.m.dirs[0].queue); i >= 0; i = slices.Index(r.disk.queues, r.m.dirs[0].queue) {
			r.one(i)
		}
		point := l.recoveryPoint
		r.restart("power")
		for offset := range r.log().EndOffset() {
			if got := r.offsetForTime(t, 5_000*(offset+1)); !got.Found || got.Offset != offset {
				t.Fatalf("after %d operations, recovery point %d: the record at %d is found by its time at %d (%t)",
					operations, point, offset, got.Offset, got.Found)
			}
		}
	}
}

// Goal: the recovery point follows a log whose segments fill faster than their small files
// become stable. Method: some of them never are, each time others.
func TestRecoveryPointFollowsBusyLog(t *testing.T) {
	r := newRig(testConfig())
	l := r.create()
	r.settle()
	syncs := l.queue + queueSyncs
	for range 30 {
		r.fill(t, 3)
		r.settleBut(syncs)
		for l.EndOffset()-l.recoveryPoint > 12 && len(r.disk.pending[syncs]) > 0 {
			r.one(slices.Index(r.disk.queues, syncs))
		}
	}
	if behind := l.EndOffset() - l.recoveryPoint; len(r.disk.pending[syncs]) == 0 || behind > 12 {
		t.Fatalf("the recovery point is %d behind the end at %d", behind, l.EndOffset())
	}
}

// Goal: of a busy log one full segment is synced at a time, though those whose turn it was have
// been deleted meanwhile: on a slow disk they would pile up, and keep from removal what is
// deleted. Method: fewer operations end than are asked for, and the syncs that wait are counted.
func TestLateSyncsDoNotPile(t *testing.T) {
	cfg := testConfig()
	cfg.TopicDefaults.RetentionBytes, cfg.TopicDefaults.FileDeleteDelayMillis = 0, 0
	r := newRig(cfg)
	l := r.create()
	r.settle()
	syncs := l.queue + queueSyncs
	for range 100 {
		r.fill(t, 3)
		l.SetHighWatermark(l.EndOffset())
		r.m.Retention(&r.c)
		r.collect()
		r.settleBut(syncs)
		for range 10 {
			if i := slices.Index(r.disk.queues, syncs); i >= 0 {
				r.one(i)
			}
		}
		waiting := 0
		for _, op := range r.disk.pending[syncs] {
			if op.Kind == edge.OpSync {
				waiting++
			}
		}
		if waiting > 1+smallFiles {
			t.Fatalf("%d files are waiting to be synced", waiting)
		}
	}
}

// Goal: what is synced counts as flushed while older segments are being deleted, though the
// recovery point waits. Method: a batch is written when retention comes, and the operations
// end one by one.
func TestFlushedWhileSegmentsAreDeleted(t *testing.T) {
	cfg := testConfig()
	cfg.TopicDefaults.RetentionBytes, cfg.TopicDefaults.FlushMessages = 0, 1
	r := newRig(cfg)
	l := r.create()
	r.fill(t, 10)
	r.settle()
	l.SetHighWatermark(l.EndOffset())
	r.fill(t, 4)
	r.m.Retention(&r.c)
	r.collect()
	held := false
	for i := slices.Index(r.disk.queues, l.queue); i >= 0; i = slices.Index(r.disk.queues, l.queue) {
		r.one(i)
		held = held || l.recoveryPoint < l.FlushedOffset()
		if l.FlushedOffset() < l.EndOffset() {
			t.Fatalf("the log ends at %d, and is flushed up to %d", l.EndOffset(), l.FlushedOffset())
		}
	}
	if r.settle(); !held || l.recoveryPoint != l.EndOffset() {
		t.Errorf("the recovery point is %d in the end, %d expected; it waited: %v", l.recoveryPoint, l.EndOffset(), held)
	}
}
