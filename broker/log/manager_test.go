package log

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Goal: many logs come back, in order, with their topic ids, and the clean
// shutdown file is gone before any of them is touched. Method: 30 logs, a clean
// shutdown, a boot whose operations are watched.
func TestManyLogsComeBack(t *testing.T) {
	r := newRig(testConfig())
	var want []string
	for i := range 30 {
		p := Partition{fmt.Sprintf("topic-%d", i/3), int32(i % 3)}
		l := r.m.Create(&r.c, p, meta.TopicID{byte(i)}, r.cfg.TopicDefaults)
		for range i {
			b := r.batch(batchOptions{bytes: 100})
			if _, err := l.Append(&r.c, b, 0, b.Len(), 0); err != nil {
				t.Fatal(err)
			}
			b.Release()
		}
		r.collect()
	}
	r.settle()
	for _, l := range r.m.Logs() {
		l.SetHighWatermark(l.EndOffset() / 2)
		want = append(want, fmt.Sprintf("%s %s %d %d", l.Partition(), l.TopicID(), l.EndOffset(), l.HighWatermark()))
	}
	r.m.SetBrokerEpoch(&r.c, 77)
	r.crash("clean")
	r.boot()
	active := 0
	for len(r.disk.queues) > 0 {
		for _, line := range r.disk.pendingOps() {
			if _, there := r.disk.stable[cleanShutdownFile]; there && strings.Contains(line, "topic-") {
				t.Fatalf("%s while the clean shutdown file is there", line)
			}
		}
		active = max(active, r.m.dirs[0].boot.active)
		r.one(0)
	}
	if !r.m.Ready() || !r.m.CleanShutdown() || r.m.PreviousBrokerEpoch() != 77 || active != recoverParallelMax {
		t.Fatalf("ready %v, clean %v, epoch %d, %d at a time",
			r.m.Ready(), r.m.CleanShutdown(), r.m.PreviousBrokerEpoch(), active)
	}
	var got []string
	for _, l := range r.m.Logs() {
		got = append(got, fmt.Sprintf("%s %s %d %d", l.Partition(), l.TopicID(), l.EndOffset(), l.HighWatermark()))
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Fatal(d)
	}
	r.crash("clean") // before it has registered
	r.boot()
	r.settle()
	if !r.m.CleanShutdown() || r.m.PreviousBrokerEpoch() != 77 {
		t.Fatalf("clean %v, epoch %d after a process that never registered", r.m.CleanShutdown(), r.m.PreviousBrokerEpoch())
	}
	r.crash("kill")
	r.boot()
	r.settle()
	if r.m.CleanShutdown() || r.m.PreviousBrokerEpoch() != -1 {
		t.Fatal("a kill looks like a clean shutdown")
	}
}

// Goal: a log that the metadata does not know is deleted only if that is the metadata log which
// has given this broker its replicas. Else its operator can give the directory its name back.
// Method: the log that each incarnation follows.
func TestRemoveStray(t *testing.T) {
	for _, c := range []struct {
		followed []byte
		kept     bool
	}{
		{[]byte{1}, true}, {[]byte{1, 1}, false}, {[]byte{1, 2}, true}, {[]byte{1, 2, 2}, false}, {[]byte{0}, false},
	} {
		r := newRig(testConfig())
		for i, id := range c.followed {
			if i > 0 {
				r.m.StraysRemoved(&r.c)
				r.collect()
				r.settle()
				r.restart("power")
			}
			r.m.Follow(meta.LogID{id})
		}
		r.create()
		for range 6 {
			r.mustAppend(t, batchOptions{bytes: 300}, 0)
		}
		r.settle()
		end := r.log().EndOffset()
		r.m.RemoveStray(&r.c, thePartition)
		r.collect()
		r.settle()
		r.advance(5 * time.Second)
		if len(r.disk.open) != 0 || len(r.m.Logs()) != 0 {
			t.Fatalf("%v: %d files are open, %d logs", c.followed, len(r.disk.open), len(r.m.Logs()))
		}
		kept := false
		for _, e := range r.disk.list("") {
			if strings.HasSuffix(e.Name, strayDirSuffix) {
				kept = true
				r.disk.rename(e.Name, thePartition.String())
			}
		}
		if kept != c.kept {
			t.Fatalf("%v: kept %v", c.followed, kept)
		}
		r.restart("kill")
		if kept && r.log().EndOffset() != end {
			t.Fatalf("%v: the log is back to %d of %d", c.followed, r.log().EndOffset(), end)
		}
	}
}

// Goal: every kind of failing operation halts the node and says where. Method:
// fail the first operation of each kind during a busy life.
func TestDiskErrorsHalt(t *testing.T) {
	for kind := edge.OpMkdir; kind <= edge.OpReplaceFile; kind++ {
		r := newRig(testConfig())
		r.disk.fail = kind
		r.create()
		for range 8 {
			_, _ = r.append(batchOptions{bytes: 300}, 0)
			r.settle()
		}
		if r.out.Halt == "" && (kind == edge.OpList || kind == edge.OpRead || kind == edge.OpReadFile) {
			r.crash("kill")
			r.boot()
			r.settle()
		}
		if r.out.Halt == "" {
			r.log().SetHighWatermark(8)
			r.log().TruncateTo(&r.c, 7)
			r.collect()
			r.settle()
			r.m.Delete(&r.c, thePartition)
			r.collect()
			r.settle()
			r.advance(3 * time.Second)
		}
		if !strings.Contains(r.out.Halt, kind.String()) || !strings.Contains(r.out.Halt, "no space") {
			t.Errorf("%s fails: halt %q", kind, r.out.Halt)
		}
	}
}

// Goal: a follower that had led an epoch without writing takes its new leader's
// older batches (KIP-101).
func TestEmptyEpochGivesWay(t *testing.T) {
	r := newRig(testConfig())
	l := r.create()
	r.mustAppend(t, batchOptions{}, 4)
	l.AssignEpoch(&r.c, 5, l.AppendEnd())
	r.collect()
	l.TruncateTo(&r.c, 1)
	r.collect()
	if l.LatestEpoch() != 4 {
		t.Fatalf("latest epoch %d after a truncation without effect", l.LatestEpoch())
	}
	l.AssignEpoch(&r.c, 5, l.AppendEnd())
	if err := r.appendFollower(batchOptions{base: 1, leader: 4}); err != nil {
		t.Fatal(err)
	}
	if err := r.appendFollower(batchOptions{base: 2, leader: 3}); err == nil {
		t.Fatal("a falling epoch was accepted")
	}
}

// Goal: a log that starts in the middle of the first batch that it can copy takes it, and
// is the same after a restart: log start, batch, and what it tells of its producer.
func TestBeginsInTheMiddleOfABatch(t *testing.T) {
	for _, how := range []string{"clean", "kill", "power"} {
		t.Run(how, func(t *testing.T) {
			r := newRig(testConfig())
			r.create()
			r.settle()
			r.log().TruncateFullyAndStartAt(&r.c, 5)
			r.collect()
			r.settle()
			r.restart("kill") // leaves a snapshot at the log start
			for _, bad := range []int64{0, 1, 6} {
				if err := r.appendFollower(batchOptions{base: bad, records: 4, producer: 3}); !errors.Is(err, ErrOffsetGap) {
					t.Fatalf("batch from %d to %d in an empty log at 5: %v", bad, bad+3, err)
				}
			}
			if err := r.appendFollower(batchOptions{base: 3, records: 4, producer: 3}); err != nil {
				t.Fatal(err)
			}
			if err := r.appendFollower(batchOptions{base: 7, records: 1, producer: 3, sequence: 4}); err != nil {
				t.Fatal(err)
			}
			r.settle()
			r.log().Flush(&r.c)
			r.collect()
			r.settle()
			checkStable(t, r)
			r.restart(how)
			l := r.log()
			if l.StartOffset() != 5 || l.EndOffset() != 8 {
				t.Fatalf("the log is %d to %d", l.StartOffset(), l.EndOffset())
			}
			if got := r.readAll(t, 5, 1); len(got) != 2 || got[0].BaseOffset() != 3 {
				t.Fatalf("%d batches", len(got))
			}
			e := l.producers.get(3)
			if e == nil || e.count != 2 || e.last().lastSequence != 4 {
				t.Fatalf("producer: %+v", e)
			}
		})
	}
}

// Goal: a follower copies batches that are larger than segment.bytes has become, each into
// a segment of its own.
func TestFollowerTakesLargeBatches(t *testing.T) {
	for _, preallocate := range []bool{false, true} {
		cfg := testConfig()
		cfg.TopicDefaults.Preallocate = preallocate
		r := newRig(cfg)
		r.create()
		for base := range int64(4) {
			if err := r.appendFollower(batchOptions{base: base, bytes: int(base%2) * 3000}); err != nil {
				t.Fatal(err)
			}
		}
		r.settle()
		if n := len(r.log().segments); n != 4 {
			t.Errorf("%d segments", n)
		}
		for _, how := range []string{"clean", "kill"} {
			if got := r.readAll(t, 0, 1); len(got) != 4 {
				t.Errorf("%d batches", len(got))
			}
			r.restart(how)
		}
	}
}

// Goal: a timestamp of the far future, which keeps a log from being deleted, does so with a word;
// the clock of a producer that is a little ahead is none.
func TestFutureTimestampsAreLogged(t *testing.T) {
	cfg := testConfig()
	cfg.TopicDefaults.RetentionMillis = 10_000
	r := newRig(cfg)
	r.create()
	r.settle()
	for i, ahead := range []int64{5_000, 1 << 40} {
		r.mustAppend(t, batchOptions{timestamp: int64(r.c.Wall) + ahead}, 0)
		r.settle()
		r.log().SetHighWatermark(r.log().EndOffset())
		r.m.Retention(&r.c)
		if len(r.out.Logs) != i {
			t.Errorf("%d ms ahead: %v", ahead, r.out.Logs)
		}
		r.collect()
	}
}
