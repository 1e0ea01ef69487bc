package log

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// A directed story: what goes, what stays, and that it takes the disk's space with it.
func TestCompacts(t *testing.T) {
	testtier.Long(t)
	rapid.Check(t, func(t *rapid.T) {
		if compactionStory(t) == 0 {
			t.Fatal("nothing was compacted")
		}
	})
}

func compactionStory(t *rapid.T) (gone int) {
	x := newCompacted()
	for range 60 {
		x.write(t)
	}
	x.endAll(t)
	before := x.log().Size()
	x.log().SetHighWatermark(x.log().EndOffset())
	x.advance(16 * time.Second)
	x.check(t)
	if x.log().cleaned == 0 || x.log().Size() >= before {
		t.Fatalf("cleaned up to %d, %d bytes of %d are left", x.log().cleaned, x.log().Size(), before)
	}
	kept := 0
	for _, b := range x.readAll(t, 0, 300) {
		kept += int(b.Count())
	}
	return len(x.values) - kept
}

// Goal: a compacted log has as many segments as what is left in it needs, not as many as
// it ever had. Method: the same key again and again.
func TestCompactionJoinsSegments(t *testing.T) {
	x := newCompacted()
	for range 20 {
		for range 10 {
			x.appendKey(t, "key")
		}
		x.complete(t)
	}
	x.check(t)
	if l := x.log(); len(l.segments) > 4 || len(l.snapshots) > 5 {
		t.Errorf("%d segments and %d snapshots hold %d bytes", len(l.segments), len(l.snapshots), l.Size())
	}
}

// Goal: a part of the log that counts as compacted is, in memory and on disk, wherever
// a compaction is cut off: a tombstone in it goes in time, and what it deletes must
// have gone before. Method: behind each of the operations the process or the power ends,
// the log is truncated, or its oldest segments deleted, with the checkpoints before all
// else and behind it, and with segments replaced one by one or joined; the next compaction
// must leave nothing behind.
func TestInterruptedCompaction(t *testing.T) {
	restart := func(how string) func(*compacted) {
		return func(x *compacted) {
			x.again(how)
			x.check(t)
		}
	}
	for _, interrupt := range []func(x *compacted){
		restart("kill"), restart("power"),
		func(x *compacted) { x.log().TruncateTo(&x.c, 9) },
		func(x *compacted) {
			x.log().AdvanceStart(&x.c, 9)
			x.m.Retention(&x.c)
		},
	} {
		for variant := range testtier.Pick(t, 1, 8) {
			operations := 0
			for over := false; !over; operations++ {
				var x *compacted
				x, over = startCompaction(t, operations, variant%2 == 0, []int64{400, 1000}[variant/2%2])
				x.random = rand.New(rand.NewPCG(uint64(variant), uint64(operations)))
				interrupt(x)
				first := x.log().segments[0].base
				x.collect()
				x.settleLogs()
				x.settle()
				if now := x.log().segments[0].base; now < first {
					t.Fatalf("the log began at %d, and begins at %d again", first, now)
				}
				x.rewind(t)
				checkTrust(t, x.rig)
				for range 10 {
					x.appendKey(t, "key")
				}
				x.complete(t)
			}
			if operations < 20 {
				t.Fatalf("a compaction of %d operations", operations)
			}
		}
	}
}

// Goal: who takes compact out of a topic's cleanup.policy keeps what is still there, and does not
// wait for a compaction that is under way to have gone through the log.
// Suspended deletions have the same effect.
func TestCompactionEndsWithItsPolicy(t *testing.T) {
	for _, stop := range []func(*config.Topic){suspendDeletions, func(c *config.Topic) { c.CleanupPolicy = config.CleanupDelete }} {
		for operations := 0; ; operations++ {
			x, _ := startCompaction(t, operations, false, 400)
			if x.log().cleaned > 0 {
				break
			}
			cfg := x.cfg.TopicDefaults
			stop(&cfg)
			x.log().SetConfig(cfg)
			x.settle()
			x.advance(16 * time.Second) // the cleaner's next round
			if x.log().cleaned > 0 {
				t.Errorf("compacted up to %d, though told not to after %d operations", x.log().cleaned, operations)
			}
		}
	}
}

// Goal: compaction gives up on a segment that has lost its last bytes on the disk. It had read them for ever.
func TestCompactionOfACutSegment(t *testing.T) {
	x, _ := startCompaction(t, 0, false, 400)
	file := x.disk.entries[segmentPath(thePartition.String(), 0, logSuffix)]
	file.data = file.data[:len(file.data)-8]
	x.settle()
	if !x.log().uncleanable || x.log().cleaned > 0 {
		t.Errorf("compacted up to %d", x.log().cleaned)
	}
}

// Goal: compaction leaves a segment with a flipped bit as it is, so that readers still see the damage.
func TestCompactionOfADamagedSegment(t *testing.T) {
	for field, at := range map[string]int{"sign of the base offset": 0, "base offset": 4, "timestamp": 34, "record": record.HeaderBytes + 1} {
		x, _ := startCompaction(t, 0, false, 400)
		path := segmentPath(thePartition.String(), 0, logSuffix)
		x.disk.entries[path].data[at] ^= 0x80
		damaged := slices.Clone(x.disk.entries[path].data)
		x.settle()
		if !x.log().uncleanable || !slices.Equal(x.disk.entries[path].data, damaged) {
			t.Errorf("%s: compacted up to %d", field, x.log().cleaned)
		}
	}
}

// Goal: compaction reads and writes no more in a second than it may, takes up another rate at
// once, and ends with its log. Method: at 100 bytes a second, and then without a bound.
func TestCompactionKeepsToItsRate(t *testing.T) {
	for _, end := range []string{"by itself", "at once", "with the log"} {
		x := newCompacted()
		x.cfg.LogCleanerBytesPerSecond = 100
		x.m.SetConfig(x.cfg)
		for range 40 {
			x.appendKey(t, "key")
		}
		x.log().SetHighWatermark(40)
		size := x.log().Size() - x.log().active().size
		least := time.Duration(size*2/100) * time.Second // the log is read twice
		x.advance(15*time.Second + least/2)
		if x.log().cleaned > 0 || !x.m.clean.paused {
			t.Fatalf("compacted up to %d when half of %v had passed", x.log().cleaned, least)
		}
		switch end {
		case "with the log":
			x.m.Delete(&x.c, thePartition)
			x.collect()
			x.advance(time.Hour)
			continue
		case "at once":
			x.cfg.LogCleanerBytesPerSecond = math.MaxInt64
			x.m.SetConfig(x.cfg)
			x.advance(time.Second)
		default:
			x.advance(2 * least)
		}
		if x.log().cleaned == 0 {
			t.Errorf("%s: nothing is compacted", end)
		}
		x.check(t)
	}
}

// startCompaction lets so many operations of a compaction happen, and tells whether
// these are all. Every other transaction has been aborted. Segments of 400 bytes are joined up to segmentBytes.
func startCompaction(t fataler, operations int, checkpointsFirst bool, segmentBytes int64) (x *compacted, over bool) {
	x = newCompacted()
	for n := range 20 {
		key := "key"
		if n%3 == 0 {
			key = fmt.Sprint("stays", n)
		}
		x.appendKey(t, key)
		if n%5 == 2 {
			x.transactional(t, 8, key)
		}
		if n%5 == 4 {
			x.end(t, 8, []record.ControlType{record.ControlCommit, record.ControlAbort}[n/5%2])
		}
	}
	x.segmentBytes(segmentBytes)
	x.log().Flush(&x.c)
	x.collect()
	x.settle()
	x.log().SetHighWatermark(x.log().EndOffset())
	x.m.checkpointNow(&x.c)
	x.m.writeCheckpoint(&x.c, checkpointCleaner) // lists the log as one with gaps
	x.collect()
	x.settle()
	x.m.cleanNext(&x.c)
	x.collect()
	for range operations {
		queue := x.logQueue()
		if i := slices.Index(x.disk.queues, x.m.dirs[0].queue); i >= 0 && (checkpointsFirst || queue < 0) {
			queue = i
		}
		if queue < 0 {
			break
		}
		x.one(queue)
	}
	return x, len(x.disk.queues) == 0
}

// Goal: who copies a compacted log learns the sequence that each producer has reached,
// also of one whose records have all given way to others'.
func TestCompactionKeepsTheLastBatchOfAProducer(t *testing.T) {
	x := newCompacted()
	x.appendKey(t, "key") // the first batch of the epoch stays anyhow
	for seq := range int32(2) {
		o := record.NoProducer(record.None)
		o.ProducerID, o.ProducerEpoch, o.BaseSequence = 7, 0, seq
		var b record.Builder
		b.Reset(nil, o)
		b.Append(int64(x.c.Wall), []byte("key"), []byte("value"), nil)
		x.values = append(x.values, keyed{key: "key", value: "value"})
		x.appendBatch(t, b.Finish())
	}
	for range 20 {
		x.appendKey(t, "key")
	}
	x.complete(t)
	x.check(t)
	var left []int32
	for _, b := range x.readAll(t, 0, 300) {
		if b.ProducerID() == 7 {
			left = append(left, b.LastSequence())
		}
	}
	if !slices.Equal(left, []int32{1}) {
		t.Errorf("of producer 7 batches with the last sequences %v are left, want 1 alone", left)
	}
}

// Goal: the record with the largest timestamp is one that is there (KIP-734). Method: the
// youngest of all has given way to another of its key, while its batch has stayed, empty, as
// the first of its epoch; before and after a restart, and behind a cut.
func TestLargestTimestampOfACompactedLog(t *testing.T) {
	x := newCompacted()
	x.c.Wall += 60_000
	x.appendKey(t, "key")
	x.c.Wall -= 60_000
	for range 20 {
		x.appendKey(t, "key")
	}
	x.complete(t)
	look := func(when string) {
		t.Helper()
		var got TimeResult
		for got.Loading = true; got.Loading; x.settle() {
			got = x.log().MaxTimestampOffset(&x.c, x.log().EndOffset())
			x.collect()
		}
		if !got.Found {
			t.Errorf("%s: %+v", when, got)
		}
	}
	look("compacted")
	x.again("clean")
	look("started again")
	x.log().TruncateTo(&x.c, x.log().EndOffset()-1)
	x.collect()
	x.settle()
	look("truncated")
}

// Goal: others wait for one batch that decompresses to much, not for ten. Method: some of a
// few hundred bytes that do, all of which one read finds.
func TestCompactionUnpacksOneLargeBatchAtATime(t *testing.T) {
	x := newCompacted()
	x.segmentBytes(1 << 20)
	bytes := int64(0)
	for range 4 {
		x.builder.Reset(nil, record.NoProducer(record.Zstd))
		x.builder.Append(int64(x.c.Wall), []byte("key"), make([]byte, cleanPlainBytes), nil)
		b := edge.NewBuffer(x.builder.Finish())
		bytes = int64(b.Len())
		if _, err := x.log().Append(&x.c, b, 0, b.Len(), 0); err != nil {
			t.Fatal(err)
		}
		b.Release()
		x.collect()
	}
	x.segmentBytes(400)
	x.appendKey(t, "key")
	x.settle()
	x.log().Flush(&x.c)
	x.collect()
	x.settle()
	x.log().SetHighWatermark(x.log().EndOffset())
	x.m.cleanNext(&x.c)
	x.collect()
	for x.m.clean.phase != cleanIdle {
		before := x.m.clean.position
		x.one(0)
		if n := x.m.clean.position - before; n > bytes {
			t.Fatalf("one step has looked at %d bytes, a batch has %d", n, bytes)
		}
	}
	if got := x.offsets(t); !slices.Equal(got, []int64{3, 4}) {
		t.Errorf("the records at %v are left, want 3 and 4", got)
	}
}

// Goal: no record stays uncompacted for longer than max.compaction.lag.ms, though its
// segment is far from full, and the node was started again.
func TestMaxCompactionLag(t *testing.T) {
	for _, how := range []string{"", "clean", "kill"} {
		x := newCompacted()
		x.cfg.TopicDefaults.MinCleanableDirtyRatio, x.cfg.TopicDefaults.MaxCompactionLagMillis = 1_000_000, 60_000
		x.segmentBytes(1 << 20)
		x.appendKey(t, "key")
		x.advance(2 * time.Minute)
		x.appendKey(t, "key")
		if how != "" {
			x.m.checkpointNow(&x.c)
			x.collect()
			x.settle()
			x.again(how)
		}
		x.log().SetHighWatermark(2)
		x.advance(time.Minute)
		if x.log().cleaned != 1 {
			t.Errorf("restart %q: compacted up to %d", how, x.log().cleaned)
		}
	}
}

// Goal: what is compacted, and when: nothing above the high watermark, nothing younger
// than min.compaction.lag.ms, and what is older than max.compaction.lag.ms however
// little of the log it is.
func TestCompactionIsDue(t *testing.T) {
	for _, test := range []struct {
		name          string
		cfg           func(c *config.Topic)
		mark          int64
		early, atLast bool // compacted within the minute, within two
	}{
		{"at once", func(*config.Topic) {}, 20, true, true},
		{"up to the high watermark", func(*config.Topic) {}, 11, true, true},
		{"not before min.compaction.lag.ms", func(c *config.Topic) { c.MinCompactionLagMillis = 60_000 }, 20, false, true},
		{"not dirty enough", func(c *config.Topic) { c.MinCleanableDirtyRatio = 1_000_000 }, 20, false, false},
		{"after max.compaction.lag.ms", func(c *config.Topic) {
			c.MinCleanableDirtyRatio, c.MaxCompactionLagMillis = 1_000_000, 60_000
		}, 20, false, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			x := newCompacted()
			cfg := x.cfg.TopicDefaults
			test.cfg(&cfg)
			x.log().SetConfig(cfg)
			for range 20 {
				x.appendKey(t, "key")
			}
			x.log().SetHighWatermark(test.mark)
			x.advance(50 * time.Second)
			if got := x.log().cleaned > 0; got != test.early {
				t.Errorf("compacted up to %d in 50 s", x.log().cleaned)
			}
			x.advance(70 * time.Second)
			if got := x.log().cleaned > 0; got != test.atLast || x.log().cleaned > test.mark {
				t.Errorf("compacted up to %d in 2 minutes, the high watermark is %d", x.log().cleaned, test.mark)
			}
			left := map[int64]bool{}
			for _, o := range x.offsets(t) {
				left[o] = true
			}
			for o := test.mark; o < 20; o++ {
				if !left[o] {
					t.Errorf("the record at %d is gone", o)
				}
			}
		})
	}
}

// Goal: no CRC covers a base offset, so a batch must lie between the batch before it and the end of its segment.
func TestOffsetsThatTheCleanerAccepts(t *testing.T) {
	x, _ := startCompaction(t, 0, false, 400)
	data := x.disk.entries[segmentPath(thePartition.String(), 0, logSuffix)].data
	b := record.Batch(data[:12+binary.BigEndian.Uint32(data[8:])])
	var c cleaner
	if c.enter(&segment{end: b.NextOffset() - 1}); c.damageOf(b) == "" {
		t.Error("a batch beyond its segment is sound")
	}
	if c.enter(&segment{end: b.NextOffset()}); c.damageOf(b) != "" {
		t.Error(c.damageOf(b))
	}
	if c.pass(b); c.damageOf(b) == "" {
		t.Error("a batch with the offsets of its predecessor is sound")
	}
}

// Goal: after a crash, only compaction or a very wide gap explains why a segment does not continue the one before.
func TestGapBetweenSegments(t *testing.T) {
	for name, c := range map[string]struct {
		log  *Log
		to   int64
		want bool
	}{
		"never compacted":          {&Log{recovery: &recovery{}}, 20, false},
		"after a clean shutdown":   {&Log{gaps: gapsKnown, recovery: &recovery{}}, 20, true},
		"up to the recovery point": {&Log{gaps: gapsKnown, recovery: &recovery{unclean: true, flushed: 20}}, 20, true},
		"in the cleaned part":      {&Log{gaps: gapsKnown, cleaned: 20, recovery: &recovery{unclean: true}}, 20, true},
		"above both":               {&Log{gaps: gapsKnown, cleaned: 19, recovery: &recovery{unclean: true, flushed: 19}}, 20, false},
		"wider than a segment":     {&Log{gaps: gapsKnown, recovery: &recovery{unclean: true}}, relativeMax, true},
	} {
		if got := c.log.mayHaveGap(10, c.to); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
