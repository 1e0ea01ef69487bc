package log

import (
	"iter"
	"math"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// newDirsRig starts a broker with three log directories, and a log in the second.
func newDirsRig(seed uint64, policy config.CleanupPolicy) *simRig {
	cfg := disk.Defaults()
	cfg.Devices = 3
	x := &simRig{sim: disk.New(cfg, seed), rig: *newRig(testConfig()), dirs: []string{"a", "b", "c"}}
	x.c.Out, x.c.Buffers, x.c.Timers = &x.out, &x.pool, &x.timers
	x.random = rand.New(rand.NewPCG(seed, 3))
	x.cfg.TopicDefaults.CleanupPolicy = policy
	x.cfg.LogDirs = config.LogDirs{MoveBytesPerSecond: math.MaxInt64, QuotaWindows: 11, QuotaWindowSeconds: 1}
	x.start()
	x.m.Prefer(thePartition, x.m.dirs[1])
	x.m.Create(&x.c, thePartition, [16]byte{1}, x.cfg.TopicDefaults)
	x.settleSim()
	return x
}

// seeds yields the numbers below n in the long tier, and every seventh in the quick tier.
func seeds(t *testing.T, n uint64) iter.Seq[uint64] {
	step := testtier.Pick[uint64](t, 7, 1)
	return func(yield func(uint64) bool) {
		for seed := uint64(0); seed < n && yield(seed); {
			seed += step
		}
	}
}

func (x *simRig) fireTimer() {
	x.c.Now = max(x.c.Now, x.timers.Next())
	id, _ := x.timers.Pop(x.c.Now)
	x.m.Timer(&x.c, id)
	x.submit()
}

func (x *simRig) moveTo(volume int) {
	x.log().MoveTo(&x.c, x.m.dirs[volume])
	x.submit()
}

func (x *simRig) breakDisk(volume int) {
	x.sim.Drive(volume).SetError(disk.AllKinds, edge.ErrIO, 1_000_000)
}

// logDirs lets deleted logs go, and returns the directories of the files that are left.
func (x *simRig) logDirs() (dirs []string) {
	for until := x.c.Now.Add(10 * time.Second); x.timers.Next() < until; x.settleSim() {
		x.fireTimer()
	}
	x.sim.Walk(func(f disk.FileInfo) {
		if _, name := edge.SplitVolume(f.Path); strings.Contains(name, "/") && !slices.Contains(dirs, path.Dir(f.Path)) {
			dirs = append(dirs, path.Dir(f.Path))
		}
	})
	return dirs
}

// Goal: moves change nothing of what a log promises. Method: that of TestHistorySurvivesSimulatedDisk, while the log moves nearly all
// the time, and moves are cancelled.
func TestHistorySurvivesMoves(t *testing.T) {
	moved, twins := 0, 0
	for seed := range testtier.Pick[uint64](t, 40, 1000) {
		x := newDirsRig(seed, config.CleanupDelete)
		x.cfg.TopicDefaults.FlushMessages = []int64{1, 4, 1 << 62}[seed%3]
		x.cfg.TopicDefaults.Preallocate = seed/3%2 == 1
		x.log().SetConfig(x.cfg.TopicDefaults)
		h := history{}
		for range 100 {
			if x.log().move == nil || x.random.IntN(40) == 0 {
				x.moveTo(x.random.IntN(3))
			}
			home := x.log().home
			h.act(t, x)
			x.run(x.random.IntN(1 + int(seed%16)))
			if x.log().home != home {
				moved++
			}
			if isCommitted := x.log().move != nil && x.log().move.phase == moveCommitted; x.random.IntN(25) == 0 || isCommitted && seed%2 == 0 {
				h.crash(t, x, seed)
				twins += len(x.m.leaving[thePartition])
				x.m.StraysRemoved(&x.c)
			}
		}
		x.settleSim()
		if dirs := x.logDirs(); x.out.Halt != "" || x.m.HasOfflineDir() || !slices.Equal(dirs, []string{x.log().dir}) {
			t.Fatalf("seed %d: the log is in %s and the disks have %v; %s", seed, x.log().dir, dirs, x.out.Halt)
		}
	}
	if moved < 100 || twins == 0 {
		t.Errorf("only %d moves ended, and %d crashes left two logs", moved, twins)
	}
}

// Goal: wherever a crash cuts a move off, the log keeps its start, its compacted offsets and all that it had, and the move goes on.
// Method: a compacted log with gaps, and a kill or a power loss after each number of instants.
func TestCrashInMoveKeepsTheLog(t *testing.T) {
	ended, all := 0, 0
	for seed := range seeds(t, 400) {
		x := newDirsRig(seed, config.CleanupCompact)
		x.fill(t)
		x.log().SetHighWatermark(20)
		x.m.cleanNext(&x.c)
		x.settleSim()
		x.log().AdvanceStart(&x.c, 3)
		x.m.CheckpointStarts(&x.c)
		x.settleSim()
		size, cleaned := x.log().Size(), x.log().cleaned
		x.moveTo(2 * int(seed%2))
		x.run(int(seed/4)*2 + 3)
		all++
		if x.log().move == nil {
			ended++
		}
		x.crashAfter(0, seed/2%2 == 0)
		x.log().SetConfig(x.cfg.TopicDefaults)
		x.m.StraysRemoved(&x.c)
		x.settleSim()
		x.crashAfter(0, false)
		l := x.log()
		if l.StartOffset() != 3 || l.EndOffset() != 20 || l.Size() != size || l.cleaned != cleaned || cleaned == 0 || l.gaps != gapsKnown {
			t.Fatalf("seed %d: offsets %d to %d, %d bytes of %d, cleaned to %d of %d",
				seed, l.StartOffset(), l.EndOffset(), l.Size(), size, l.cleaned, cleaned)
		}
		if dirs := x.logDirs(); len(dirs) != 1 {
			t.Fatalf("seed %d: the disks have %v", seed, dirs)
		}
	}
	if ended == 0 || ended == all {
		t.Errorf("%d of %d moves had ended at their crash", ended, all)
	}
}

// Goal: a clean shutdown in the middle of a move stays clean, and the next process completes the move.
func TestShutdownInMove(t *testing.T) {
	for seed := range seeds(t, 150) {
		instants := int(seed)
		x := newDirsRig(seed, config.CleanupDelete)
		all := x.fill(t)
		x.moveTo(2)
		x.run(instants)
		x.m.Shutdown(&x.c)
		x.settleSim()
		if !x.m.Stopped() {
			t.Fatalf("after %d instants: the shutdown does not end", instants)
		}
		x.crashAfter(0, true)
		x.log().SetConfig(x.cfg.TopicDefaults)
		x.m.StraysRemoved(&x.c)
		x.settleSim()
		if dirs := x.logDirs(); !x.m.CleanShutdown() || !slices.Equal(dirs, []string{"@2/t-0"}) || x.log().EndOffset() != 20 {
			t.Fatalf("after %d instants: clean %v, the disks have %v", instants, x.m.CleanShutdown(), dirs)
		}
		x.verify(t, all)
	}
}

// Goal: a disk that fails at any moment of a move costs nothing that the other disk could have kept, and the repaired disks have the log.
func TestDiskFailsInMove(t *testing.T) {
	for seed := range seeds(t, 300) {
		x := newDirsRig(seed, config.CleanupDelete)
		all, broken := x.fill(t), 1+int(seed%2)
		x.moveTo(2)
		x.run(int(seed / 2))
		home := x.log().home.volume
		x.breakDisk(broken)
		x.settleSim()
		if x.out.Halt != "" || x.m.dirs[3-broken].isOffline || len(x.m.mover.moves) > 0 || x.log() == nil && home != broken {
			t.Fatalf("seed %d: the log was on disk %d, and disk %d has failed: %s", seed, home, broken, x.out.Halt)
		}
		if x.log() != nil && x.log().home.volume != broken {
			x.verify(t, all)
		}
		x.sim.SetError(0, edge.DiskOK, 0)
		x.crashAfter(0, seed/2%2 == 0)
		if x.log() == nil || x.log().EndOffset() != 20 {
			t.Fatalf("seed %d: the log is gone", seed)
		}
		x.verify(t, all)
	}
}

// Goal: a log that is deleted at any moment of its move, and created again at once, leaves only the new log.
func TestDeletionInMove(t *testing.T) {
	for seed := range seeds(t, 300) {
		x := newDirsRig(seed, config.CleanupDelete)
		x.fill(t)
		x.moveTo(2)
		x.run(int(seed / 2))
		x.log().Read(&x.c, 0, 1, 20, true, nil)
		x.m.Delete(&x.c, thePartition)
		x.m.Prefer(thePartition, x.m.dirs[1+seed%2])
		l := x.m.Create(&x.c, thePartition, [16]byte{1}, x.cfg.TopicDefaults)
		x.settleSim()
		if dirs := x.logDirs(); x.m.HasOfflineDir() || !l.Usable() || !slices.Equal(dirs, []string{l.dir}) {
			t.Fatalf("seed %d: usable %v, the disks have %v", seed, l.Usable(), dirs)
		}
		x.crashAfter(0, false)
		if end := x.log().EndOffset(); end != 0 {
			t.Fatalf("seed %d: the new log ends at %d", seed, end)
		}
	}
}

// Goal: as in Kafka, a move ends only after the controller has recorded the new directory, and a cancelled move takes its report back.
func TestMoveWaitsForTheController(t *testing.T) {
	x := newDirsRig(1, config.CleanupDelete)
	all := x.fill(t)
	x.isControllerDown = true
	expect := func(home, assigned string) {
		t.Helper()
		if l := x.log(); l.Dir().Name() != home || l.AssignedDir().Name() != assigned {
			t.Fatalf("the log is in %s and assigned to %s, want %s and %s", l.Dir().Name(), l.AssignedDir().Name(), home, assigned)
		}
	}
	x.moveTo(2)
	x.log().ConfirmDir() // of the old directory
	expect("b", "b")
	x.run(2000)
	expect("b", "c")
	x.moveTo(0)
	expect("b", "b")
	if !slices.Contains(x.changes, Change{x.log(), DirAssigned}) {
		t.Errorf("the changes are %v", x.changes)
	}
	x.run(2000)
	expect("b", "a")
	x.log().ConfirmDir()
	x.settleSim()
	expect("a", "a")
	x.verify(t, all)
}

// Goal: a move keeps to its throttle, and shows how far it has come.
func TestThrottledMove(t *testing.T) {
	x := newDirsRig(1, config.CleanupDelete)
	x.cfg.LogDirs.MoveBytesPerSecond = 500
	x.m.SetConfig(x.cfg)
	x.fill(t)
	began, size := x.c.Now, x.log().Size()
	x.moveTo(0)
	var last Future
	for x.log().Dir().Volume() == 1 {
		f, _ := x.log().Future()
		if f.Dir.Name() != "a" || f.Bytes < last.Bytes || last.Dir != nil && f.Lag > last.Lag {
			t.Fatalf("%+v after %+v", f, last)
		}
		last = f
		x.run(1)
	}
	took, want := x.c.Now.Sub(began), time.Duration(size)*time.Second/500
	if took < want-2*time.Second || took > want+time.Second || last.Bytes != size || last.Lag != 0 {
		t.Errorf("%d bytes took %v, want about %v; last %+v", size, took, want, last)
	}
}

// Goal: the rules of Apache Kafka for several log directories. A new log goes where the fewest are. A failed directory takes only its own
// logs offline, and the broker halts with the first directory. After a failure or a replacement the next start is not a clean one.
func TestLogDirectories(t *testing.T) {
	x := newDirsRig(1, config.CleanupDelete)
	x.fill(t)
	var placed []string
	for i := range int32(4) {
		placed = append(placed, x.m.Create(&x.c, Partition{"u", i}, [16]byte{2}, x.cfg.TopicDefaults).Dir().Name())
	}
	if want := []string{"a", "c", "a", "b"}; !slices.Equal(placed, want) {
		t.Errorf("placed in %v, want %v", placed, want)
	}
	restart := func(between func()) (isClean bool) {
		x.m.SetBrokerEpoch(&x.c, x.random.Int64())
		x.m.Shutdown(&x.c)
		x.settleSim()
		x.lose(true)
		between()
		x.start()
		return x.m.CleanShutdown()
	}
	id := x.m.dirs[1].ID()
	if !restart(func() {}) || x.m.dirs[1].ID() != id || id == x.m.dirs[2].ID() {
		t.Errorf("a clean restart: clean %v, ids %v and %v", x.m.CleanShutdown(), id, x.m.dirs[1].ID())
	}

	x.breakDisk(1)
	x.log().Read(&x.c, 0, 1, 20, true, nil)
	x.settleSim()
	if len(x.m.Logs()) != 3 || !x.m.IsOffline(thePartition, [16]byte{1}, meta.DirectoryID{}) || x.m.cold.pools[otherPool].reserved != 0 {
		t.Errorf("after a failed read: %d logs, %d bytes reserved", len(x.m.Logs()), x.m.cold.pools[otherPool].reserved)
	}
	if x.m.IsOffline(thePartition, [16]byte{9}, meta.DirectoryID{}) {
		t.Error("a topic that was created again is offline")
	}
	if restart(func() {}) || !x.m.Ready() || !x.m.IsOffline(thePartition, [16]byte{1}, id) {
		t.Errorf("a start with a failed disk: clean %v, ready %v", x.m.CleanShutdown(), x.m.Ready())
	}
	if !x.m.IsOffline(thePartition, [16]byte{1}, x.m.dirs[0].ID()) {
		t.Error("a replica whose move was cut off would be created again, empty")
	}
	if restart(func() { x.sim.SetError(0, edge.DiskOK, 0) }) || x.log().EndOffset() != 20 {
		t.Errorf("a start with the repaired disk: clean %v", x.m.CleanShutdown())
	}
	if restart(func() { x.sim.LoseDevice(1) }) || x.m.dirs[1].ID() == id || x.m.IsOffline(thePartition, [16]byte{1}, id) {
		t.Errorf("a start with a new disk: clean %v, id %v", x.m.CleanShutdown(), x.m.dirs[1].ID())
	}

	x.breakDisk(0)
	x.m.Delete(&x.c, Partition{"u", 0})
	x.settleSim()
	if !strings.Contains(x.out.Halt, "the first log directory a failed") {
		t.Errorf("the first directory has failed: %q", x.out.Halt)
	}
}

// Goal: a directory that fails at any moment of a start or a shutdown keeps neither from ending.
func TestDiskFailsInStartAndShutdown(t *testing.T) {
	for instants := range 100 {
		x := newDirsRig(uint64(instants), config.CleanupDelete)
		x.fill(t)
		x.m.Shutdown(&x.c)
		x.submit()
		x.run(instants / 4)
		x.breakDisk(1)
		x.settleSim()
		if !x.m.Stopped() {
			t.Fatalf("after %d instants: the shutdown does not end", instants/4)
		}
		x.sim.SetError(0, edge.DiskOK, 0)
		x.lose(true)
		x.m = NewManager(x.cfg, x.dirs...)
		x.m.Boot(&x.c)
		x.submit()
		x.run(instants)
		x.breakDisk(1)
		x.settleSim()
		if !x.m.Ready() || x.out.Halt != "" {
			t.Fatalf("after %d instants: the start does not end: %s", instants, x.out.Halt)
		}
	}
}
