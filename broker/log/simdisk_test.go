package log

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// simRig drives a Manager on the simulator's disk, whose power losses tear
// writes at sectors, leave holes, and lose directory entries.
type simRig struct {
	rig
	sim  *disk.Disk
	dirs []string // nil is one log directory

	isControllerDown bool
}

func (x *simRig) submit() {
	for i := range x.out.Disk {
		x.sim.Submit(x.c.Now, &x.out.Disk[i], disk.Thread{})
	}
	x.out.Disk = x.out.Disk[:0]
	x.changes = x.m.TakeChanges(x.changes[:0])
	for _, move := range x.m.mover.moves {
		if !x.isControllerDown {
			move.log.ConfirmDir()
		}
	}
}

// run delivers the results of the next n instants.
func (x *simRig) run(n int) {
	for range n {
		at := x.sim.Next()
		if len(x.m.mover.moves) > 0 && x.timers.Next() < at {
			x.fireTimer()
			continue
		}
		if at == clock.Never {
			return
		}
		x.c.Now = at
		for r, ok := x.sim.Pop(at); ok; r, ok = x.sim.Pop(at) {
			x.m.Disk(&x.c, &r)
			x.submit()
		}
	}
}

// Goal: on the simulator's disk nothing flushed is lost and nothing else than
// what was appended comes back. Method: five incarnations a seed, each ended in
// the middle of its writes.
func TestSurvivesSimulatedDisk(t *testing.T) {
	const whole = 1 << 20
	for seed := range uint64(200) {
		x := &simRig{sim: disk.New(disk.Defaults(), seed), rig: *newRig(testConfig())}
		x.c.Out, x.c.Buffers, x.c.Timers = &x.out, &x.pool, &x.timers
		x.random = rand.New(rand.NewPCG(seed, 1))
		x.cfg.TopicDefaults.FlushMessages = []int64{1, 5, 1 << 62}[seed%3]
		x.cfg.TopicDefaults.Preallocate = seed%2 == 1
		var all []string
		for range 5 {
			x.out.Reset()
			x.m = NewManager(x.cfg)
			x.m.Boot(&x.c)
			x.submit()
			x.run(whole)
			if x.log() == nil {
				x.m.Create(&x.c, thePartition, [16]byte{1}, x.cfg.TopicDefaults)
				x.submit()
			}
			l := x.log()
			if int(l.EndOffset()) > len(all) {
				t.Fatalf("seed %d: log ends at %d, %d were appended", seed, l.EndOffset(), len(all))
			}
			all = all[:l.EndOffset()]
			x.verify(t, all)
			for range x.random.IntN(30) {
				b := x.batch(batchOptions{bytes: x.random.IntN(300)})
				if _, err := l.Append(&x.c, b, 0, b.Len(), 0); err != nil {
					t.Fatal(err)
				}
				all = append(all, string(b.Bytes()))
				b.Release()
				x.submit()
				x.run(x.random.IntN(3))
			}
			safe := l.FlushedOffset()
			if x.random.IntN(2) == 0 {
				x.sim.Kill()
			} else {
				x.sim.PowerLoss()
			}
			x.out.Reset()
			x.m = NewManager(x.cfg)
			x.m.Boot(&x.c)
			x.submit()
			x.run(whole)
			if !x.m.Ready() || x.log() == nil && safe > 0 || x.log() != nil && x.log().EndOffset() < safe {
				t.Fatalf("seed %d: flushed to %d, after recovery: ready %v, %s", seed, safe, x.m.Ready(), x.out.Halt)
			}
			x.sim.Kill()
		}
	}
}

// Goal: a power loss leaves what was flushed behind a preallocated segment whose cut has not
// reached the disk: syncs of full segments lag behind where each batch is flushed, and what
// follows the last batch on the disk is zeros then. Method: a segment for each batch or two,
// and a power loss at any time.
func TestFlushedBehindAnUncutSegment(t *testing.T) {
	for seed := range uint64(100) {
		x := newSimRig(seed, config.CleanupPolicy(1+seed%2))
		x.cfg.TopicDefaults.FlushMessages, x.cfg.TopicDefaults.Preallocate = 1, true
		x.log().SetConfig(x.cfg.TopicDefaults)
		var all []string
		for range 30 {
			b := x.batch(batchOptions{bytes: 400, key: []byte("key")})
			if _, err := x.log().Append(&x.c, b, 0, b.Len(), 0); err != nil {
				t.Fatal(err)
			}
			all = append(all, string(b.Bytes()))
			b.Release()
			x.submit()
			for x.log().FlushedOffset() < int64(len(all)) {
				x.run(1)
			}
		}
		x.run(int(seed / 2))
		x.lose(false)
		x.start()
		if end := x.log().EndOffset(); end != int64(len(all)) {
			t.Fatalf("seed %d: %d batches were flushed, the log ends at %d", seed, len(all), end)
		}
		x.verify(t, all)
	}
}

// Goal: a crash in the middle of a truncation leaves a beginning of the log, also below
// the recovery point, which no recovery looks at, and where compaction may have made gaps.
// Method: kills and power losses behind any of the truncation's operations; what was
// appended is there up to the log's end, which is nowhere but at a batch's or where the log
// was to begin anew.
func TestCrashInTruncationLeavesNoHole(t *testing.T) {
	testtier.Long(t)
	const restart = 30
	for seed := range uint64(800) {
		x := newSimRig(seed, [...]config.CleanupPolicy{config.CleanupCompact, config.CleanupDelete}[seed/400])
		all := x.fill(t)
		if seed%2 == 0 {
			x.log().TruncateTo(&x.c, 1)
		} else {
			x.log().TruncateFullyAndStartAt(&x.c, restart)
		}
		x.crashAfter(int(seed/4)%50, seed/2%2 == 0)
		l := x.log()
		if l.EndOffset() > int64(len(all)) && (l.StartOffset() != restart || l.EndOffset() != restart) {
			t.Fatalf("seed %d: the log is %d to %d", seed, l.StartOffset(), l.EndOffset())
		}
		x.verify(t, all)
	}
}

// Goal: a crash in the middle of retention leaves all that was flushed and is not deleted,
// and what comes back of the rest joins it. Method: as above.
func TestCrashInRetentionLeavesNoHole(t *testing.T) {
	const start = 15
	for seed := range uint64(400) {
		x := newSimRig(seed, config.CleanupDelete)
		all := x.fill(t)
		x.log().SetHighWatermark(start)
		x.log().AdvanceStart(&x.c, start)
		x.m.Retention(&x.c)
		x.submit()
		x.run(int(seed/2) % 10)
		x.m.checkpointNow(&x.c)
		x.crashAfter(int(seed/20), seed%2 == 0)
		if l := x.log(); l.StartOffset() > start || l.EndOffset() != int64(len(all)) {
			t.Fatalf("seed %d: the log is %d to %d", seed, l.StartOffset(), l.EndOffset())
		}
		x.verify(t, all)
	}
}

// Goal: a log of which retention has left nothing goes on where it ended, also after a
// crash in the middle. Method: as above.
func TestCrashWhenNothingIsLeft(t *testing.T) {
	for seed := range uint64(400) {
		x := newSimRig(seed, config.CleanupDelete)
		all := x.fill(t)
		topic := x.cfg.TopicDefaults
		topic.RetentionBytes = 0
		x.log().SetConfig(topic)
		x.log().SetHighWatermark(int64(len(all)) - 1)
		x.m.Retention(&x.c)
		x.settleSim() // one segment is left
		x.log().SetHighWatermark(int64(len(all)))
		x.m.Retention(&x.c)
		x.crashAfter(int(seed/2)%50, seed%2 == 0)
		if l := x.log(); l.EndOffset() != int64(len(all)) {
			t.Fatalf("seed %d: the log is %d to %d", seed, l.StartOffset(), l.EndOffset())
		}
	}
}

// Goal: wherever a crash cuts off a compaction that joins segments, or the recovery after
// it, all is still there that must stay, once. Method: as above.
func TestCrashInCompactionKeepsTheNewest(t *testing.T) {
	for seed := range testtier.Pick[uint64](t, 200, 1000) {
		x := newSimRig(seed, config.CleanupCompact)
		x.cfg.TopicDefaults.IndexIntervalBytes = 1 << 20
		x.log().SetConfig(x.cfg.TopicDefaults)
		all := x.fill(t)
		topic := x.cfg.TopicDefaults
		topic.SegmentBytes = 3000
		x.log().SetConfig(topic)
		x.log().SetHighWatermark(int64(len(all)))
		x.m.cleanNext(&x.c)
		x.submit()
		x.run(int(seed/4) % 60)
		x.lose(seed%2 == 0)
		x.out.Reset()
		x.m = NewManager(x.cfg)
		x.m.Boot(&x.c)
		x.crashAfter(int(seed/240)*15, seed/2%2 == 0)
		left := map[int64]int{}
		for from := int64(0); from < x.log().EndOffset(); {
			r := x.log().Read(&x.c, from, 1, x.log().EndOffset(), true, nil)
			x.settleSim()
			if r.Err != nil {
				t.Fatalf("seed %d: %v", seed, r.Err)
			}
			for _, s := range r.Slices {
				left[record.Batch(s.Bytes()).BaseOffset()]++
				s.Buffer.Release()
			}
			from = r.Next
		}
		for offset := range int64(len(all)) {
			if n := left[offset]; n > 1 || n == 0 && offset%3 == 0 {
				t.Fatalf("seed %d: the record at %d is there %d times; %v", seed, offset, n, left)
			}
		}
	}
}

// newSimRig starts a broker on an empty disk, with the log of a topic of that policy.
func newSimRig(seed uint64, policy config.CleanupPolicy) *simRig {
	x := &simRig{sim: disk.New(disk.Defaults(), seed), rig: *newRig(testConfig())}
	x.c.Out, x.c.Buffers, x.c.Timers = &x.out, &x.pool, &x.timers
	x.cfg.TopicDefaults.CleanupPolicy = policy
	x.start()
	x.m.Create(&x.c, thePartition, [16]byte{1}, x.cfg.TopicDefaults)
	x.settleSim()
	return x
}

// start recovers what is on the disk.
func (x *simRig) start() {
	x.out.Reset()
	x.m = NewManager(x.cfg, x.dirs...)
	if x.dirs != nil {
		x.timers = timer.Queue{}
	}
	x.m.Boot(&x.c)
	x.settleSim()
	if x.dirs != nil {
		x.m.Adopt(&x.c, thePartition, [16]byte{1})
	}
}

func (x *simRig) settleSim() {
	x.submit()
	x.run(1 << 20)
}

// fill appends batches, a record each, to several segments, flushes them, and has the
// recovery point say so. Every third record is the only one of its key.
func (x *simRig) fill(t *testing.T) (all []string) {
	for n := range byte(20) {
		key := []byte("key")
		if n%3 == 0 {
			key = []byte{n}
		}
		b := x.batch(batchOptions{key: key, bytes: 200})
		if _, err := x.log().Append(&x.c, b, 0, b.Len(), 0); err != nil {
			t.Fatal(err)
		}
		all = append(all, string(b.Bytes()))
		b.Release()
		x.submit()
	}
	x.run(1 << 20)
	x.log().Flush(&x.c)
	x.settleSim()
	x.m.checkpointNow(&x.c)
	x.settleSim()
	if n := len(x.log().segments); n < 5 {
		t.Fatalf("the log has %d segments", n)
	}
	return all
}

// crashAfter ends the process, or the machine, after some more instants, and starts it
// again.
func (x *simRig) crashAfter(instants int, kill bool) {
	x.submit()
	x.run(instants)
	x.lose(kill)
	x.start()
}

// lose ends the process or the machine.
func (x *simRig) lose(kill bool) {
	if kill {
		x.sim.Kill()
	} else {
		x.sim.PowerLoss()
	}
}

// verify compares what the log serves with what was appended, a record a batch.
func (x *simRig) verify(t *testing.T, want []string) {
	l := x.log()
	for from := l.StartOffset(); from < l.EndOffset(); {
		r := l.Read(&x.c, from, 1, l.EndOffset(), true, nil)
		x.submit()
		if r.Err != nil {
			t.Fatal(r.Err)
		}
		if r.Loading {
			x.run(1 << 20)
			continue
		}
		if got := string(r.Slices[0].Bytes()); got != want[from] {
			t.Fatalf("batch %d differs from what was appended", from)
		}
		if r.Next != from+1 {
			t.Fatalf("batch %d is followed by %d", from, r.Next)
		}
		r.Slices[0].Buffer.Release()
		from = r.Next
	}
}

// Goal: whatever a log has gone through when the process or the power ends, what comes
// back joins, is a beginning of one of the histories that the log had since it last came
// to rest, and has all that was flushed; of transactions the log knows what its batches
// say. Method: random appends, truncations, new beginnings, retention and checkpoints, cut
// off anywhere.
func TestHistorySurvivesSimulatedDisk(t *testing.T) {
	for seed := range testtier.Pick[uint64](t, 150, 1500) {
		x := newSimRig(seed, config.CleanupDelete)
		x.random = rand.New(rand.NewPCG(seed, 2))
		x.cfg.TopicDefaults.FlushMessages = []int64{1, 4, 1 << 62}[seed%3]
		x.cfg.TopicDefaults.Preallocate = seed/3%2 == 1
		x.log().SetConfig(x.cfg.TopicDefaults)
		h := history{}
		for range 60 {
			h.act(t, x)
			if x.random.IntN(12) == 0 {
				h.crash(t, x, seed)
			}
		}
	}
}

// history is what a log should hold, and, in before, what it held before changes that may
// not have reached the disk. The first offset of a history is in base.
type history struct {
	now    lineage
	before []lineage
	anew   bool  // one of these changes began the log anew: it may be cut anywhere
	start  int64 // no crash brings the log start above it
}

type lineage struct {
	base    int64
	batches []string
}

func (n lineage) end() int64 { return n.base + int64(len(n.batches)) }

func (h *history) act(t *testing.T, x *simRig) {
	l := x.log()
	defer func() { h.start = max(h.start, l.StartOffset()) }()
	offset := h.now.base + x.random.Int64N(h.now.end()-h.now.base+3)
	switch what := x.random.IntN(14); {
	case what == 0 && l.Usable():
		h.before = append(h.before, h.now)
		l.TruncateTo(&x.c, offset)
		if offset < h.now.end() {
			h.now.batches = slices.Clone(h.now.batches[:offset-h.now.base])
		}
	case what == 1 && l.Usable():
		h.before = append(h.before, h.now)
		l.TruncateFullyAndStartAt(&x.c, offset)
		h.now, h.anew = lineage{base: offset}, true
	case what == 2 && l.Usable():
		l.SetHighWatermark(l.EndOffset())
		l.AdvanceStart(&x.c, min(offset, l.EndOffset()-1))
		x.m.Retention(&x.c)
	case what == 3:
		l.Flush(&x.c)
	case what == 4:
		x.m.checkpointNow(&x.c)
	case what == 5:
		x.settleSim()
		h.before, h.anew = nil, false
	default:
		if !l.Usable() {
			x.settleSim()
		}
		b := x.anyBatch()
		if info, err := l.Append(&x.c, b, 0, b.Len(), 0); err != nil || info.BaseOffset != h.now.end() {
			t.Fatalf("append at %d: %+v %v", h.now.end(), info, err)
		}
		h.now.batches = append(h.now.batches[:len(h.now.batches):len(h.now.batches)], string(b.Bytes()))
		b.Release()
	}
	x.submit()
	x.run(x.random.IntN(4))
}

// anyBatch is one of nobody, of a transaction, or a marker.
func (x *simRig) anyBatch() *edge.Buffer {
	o := batchOptions{bytes: x.random.IntN(300), timestamp: x.random.Int64N(1 << 40)}
	producer := x.random.Int64N(6) - 2
	if producer <= 0 {
		return x.batch(o)
	}
	if x.random.IntN(3) == 0 {
		return x.marker(record.Marker{ProducerID: producer, Type: record.ControlType(x.random.IntN(2)), TimestampMs: o.timestamp})
	}
	o.producer, o.txn, o.plain = producer, true, true
	return x.batch(o)
}

func (h *history) crash(t *testing.T, x *simRig, seed uint64) {
	flushed := x.log().FlushedOffset()
	for _, n := range append(h.before, h.now) {
		if flushed = min(flushed, n.end()); h.anew {
			flushed = 0
		}
	}
	x.crashAfter(x.random.IntN(10), x.random.IntN(2) == 0)
	l := x.log()
	x.log().SetConfig(x.cfg.TopicDefaults)
	if l.StartOffset() > h.start {
		t.Fatalf("seed %d: the log starts at %d, and never did above %d", seed, l.StartOffset(), h.start)
	}
	for _, n := range append(h.before, h.now) {
		if l.StartOffset() < n.base || l.EndOffset() > n.end() || l.EndOffset() < flushed {
			continue
		}
		if from := l.StartOffset() - n.base; x.holds(l.StartOffset(), n.batches[from:l.EndOffset()-n.base]) {
			*h = history{now: lineage{n.base, n.batches[:l.EndOffset()-n.base]}, start: l.StartOffset()}
			// Of batches that retention has deleted a snapshot may tell, if it was not lost.
			if wrong := h.transactions(t).compare(l, l.EndOffset(), l.StartOffset(), l.EndOffset()); wrong != "" && l.segments[0].base == n.base {
				t.Fatalf("seed %d: %s", seed, wrong)
			}
			return
		}
	}
	if l.StartOffset() == l.EndOffset() && len(h.before) > 0 {
		*h = history{now: lineage{base: l.EndOffset()}, start: l.StartOffset()} // between the old segments and the new one
		return
	}
	t.Fatalf("seed %d: the log is %d to %d, flushed were %d: none of %d histories", seed, l.StartOffset(), l.EndOffset(), flushed, len(h.before)+1)
}

func (h *history) transactions(t *testing.T) *modelTransactions {
	var batches []record.Batch
	for _, b := range h.now.batches {
		batches = append(batches, record.Batch(b))
	}
	x := transactionsOf(t, batches)
	return &x
}

// holds says whether the log from an offset on is these batches.
func (x *simRig) holds(from int64, want []string) bool {
	for len(want) > 0 {
		r := x.log().Read(&x.c, from, 1, x.log().EndOffset(), true, nil)
		x.submit()
		if r.Loading {
			x.run(1 << 20)
			continue
		}
		if r.Err != nil || len(r.Slices) != 1 || string(r.Slices[0].Bytes()) != want[0] {
			return false
		}
		r.Slices[0].Buffer.Release()
		from, want = r.Next, want[1:]
	}
	return true
}

// Goal: who writes waits for no sync that housekeeping needs: segments that are full, are
// deleted, and whose files go. Method: a disk that takes 100 ms to sync, and the longest
// time that a record takes to get into the page cache; or onto the disk, which in a new
// segment takes two syncs.
func TestNobodyWaitsForHousekeeping(t *testing.T) {
	longestWrite(t, 1<<62, time.Millisecond)
	longestWrite(t, 1, 210*time.Millisecond)
}

func longestWrite(t *testing.T, flushMessages int64, limit time.Duration) {
	t.Helper()
	x := newSimRig(1, config.CleanupDelete)
	x.cfg.TopicDefaults.FlushMessages = flushMessages
	x.log().SetConfig(x.cfg.TopicDefaults)
	x.fill(t) // what follows begins no epoch
	x.cfg.TopicDefaults.RetentionBytes = 1500
	l := x.log()
	l.SetConfig(x.cfg.TopicDefaults)
	x.sim.SetLatency(disk.KindsOf(edge.OpSync, edge.OpSyncDir, edge.OpReplaceFile), 100*time.Millisecond)
	longest := time.Duration(0)
	for n := range 600 {
		from := x.c.Now
		b := x.batch(batchOptions{bytes: 200})
		if _, err := l.Append(&x.c, b, 0, b.Len(), 0); err != nil {
			t.Fatal(err)
		}
		b.Release()
		for x.submit(); l.EndOffset() < l.AppendEnd(); {
			x.run(1)
		}
		longest = max(longest, x.c.Now.Sub(from))
		for until := from.Add(20 * time.Millisecond); x.sim.Next() <= until; {
			x.run(1)
		}
		x.c.Now = max(x.c.Now, from.Add(20*time.Millisecond))
		for id, due := x.timers.Pop(x.c.Now); due; id, due = x.timers.Pop(x.c.Now) {
			x.m.Timer(&x.c, id)
		}
		if l.SetHighWatermark(l.EndOffset()); n%20 == 0 {
			x.m.Retention(&x.c)
		}
	}
	if longest > limit {
		t.Errorf("flush.messages=%d: a record waited for %v", flushMessages, longest)
	}
	x.m.Retention(&x.c)
	if x.settleSim(); l.Size() > 3000 {
		t.Errorf("%d bytes are left", l.Size())
	}
}
