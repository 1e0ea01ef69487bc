package log

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/record"
)

// Goal: a log whose segments end before the next one begins, as Kafka's compaction
// leaves them, is read as a whole from every offset, searched by time, truncated
// within a gap and compacted further, however it was shut down. Method: the last
// batches of segments, and one whole segment, are cut off on the disk of a stopped
// node.
func TestGapsBetweenSegments(t *testing.T) {
	for _, how := range []string{"clean", "kill"} {
		t.Run(how, func(t *testing.T) { testGaps(t, how) })
	}
}

func testGaps(t *testing.T, how string) {
	cfg := testConfig()
	cfg.TopicDefaults.SegmentBytes = 400
	cfg.TopicDefaults.MaxCompactionLagMillis = 1 << 40
	cfg.TopicDefaults.CleanupPolicy = config.CleanupCompact
	r := newRig(cfg)
	r.create()
	r.settle()
	left := map[int64]bool{}
	for i := range int64(30) {
		r.mustAppend(t, batchOptions{bytes: 30, timestamp: 1000 + 10*i}, 0)
		left[i] = true
	}
	r.settle()
	var cuts []int64 // from where on each sealed segment loses its batches
	bases := []int64{}
	for n, s := range r.log().segments[:len(r.log().segments)-1] {
		cut := s.end - 1
		if n == 2 {
			cut = s.base
		}
		for o := cut; o < s.end; o++ {
			delete(left, o)
		}
		cuts, bases = append(cuts, cut), append(bases, s.base)
	}
	if len(bases) < 5 {
		t.Fatalf("there are %d sealed segments", len(bases))
	}
	r.crash("clean")
	for n, base := range bases {
		cutSegment(t, r.disk, base, cuts[n])
	}
	if how == "kill" {
		delete(r.disk.entries, cleanShutdownFile)
	}
	r.boot()
	r.settle()
	r.log().SetConfig(cfg.TopicDefaults)
	l := r.log()
	if l.StartOffset() != 0 || l.EndOffset() != 30 {
		t.Fatalf("the log is %d to %d", l.StartOffset(), l.EndOffset())
	}
	checkLeft(t, r, left)

	l.SetHighWatermark(30)
	l.TruncateTo(&r.c, cuts[4]) // the end of what is left of a segment
	r.collect()
	r.settle()
	for o := range left {
		if o >= cuts[4] {
			delete(left, o)
		}
	}
	if l.EndOffset() != cuts[4] {
		t.Fatalf("truncated to %d, the log ends at %d", cuts[4], l.EndOffset())
	}
	checkLeft(t, r, left)

	// Records without a key all go; what stays must not stop a reader.
	l.Flush(&r.c)
	r.collect()
	r.settle()
	l.SetHighWatermark(l.EndOffset())
	r.advance(time.Minute)
	if l.cleaned != l.active().base {
		t.Errorf("compacted up to %d; the segment in use begins at %d", l.cleaned, l.active().base)
	}
	for from := range l.EndOffset() {
		r.readAll(t, from, 1)
	}
}

// Goal: readers get over more empty segments than the cache of cold reads has places for.
// Method: a log of one batch a segment loses all but the first and the last.
func TestReadOverManyEmptySegments(t *testing.T) {
	cfg := testConfig()
	cfg.TopicDefaults.SegmentBytes = 400
	cfg.TopicDefaults.CleanupPolicy = config.CleanupCompact
	r := newRig(cfg)
	r.create()
	r.settle()
	r.fill(t, 2*coldChunksMax)
	r.crash("clean")
	for base := range int64(2*coldChunksMax - 2) {
		cutSegment(t, r.disk, base+1, base+1)
	}
	r.boot()
	r.settle()
	if got := r.readAll(t, 0, 1<<20); len(got) != 2 {
		t.Errorf("%d batches", len(got))
	}
}

// An empty segment, which has no age of its own, does not keep those behind it.
func TestRetentionPassesAnEmptySegment(t *testing.T) {
	cfg := testConfig()
	cfg.TopicDefaults.SegmentBytes = 400
	cfg.TopicDefaults.CleanupPolicy = config.CleanupCompact | config.CleanupDelete
	cfg.TopicDefaults.RetentionBytes = 0
	r := newRig(cfg)
	r.create()
	r.settle()
	r.fill(t, 5)
	r.crash("clean")
	cutSegment(t, r.disk, 0, 0)
	r.boot()
	r.settle()
	r.log().SetConfig(cfg.TopicDefaults)
	r.log().SetHighWatermark(5)
	r.m.Retention(&r.c)
	if start := r.log().StartOffset(); start != 5 {
		t.Errorf("the log starts at %d", start)
	}
}

// Goal: a truncation ends though the segment in which it looks for its offset has lost its last bytes on the disk.
func TestTruncationInACutSegment(t *testing.T) {
	cfg := testConfig()
	cfg.TopicDefaults.SegmentBytes = 1 << 20
	r := newRig(cfg)
	r.create()
	r.settle()
	const large = 100 << 10
	r.m.limits.tailBytesPerLog = 1 // memory keeps only the last batch
	for range 5 {
		r.mustAppend(t, batchOptions{bytes: large}, 0)
	}
	r.settle()
	file := r.disk.entries[segmentPath(thePartition.String(), 0, logSuffix)]
	file.data = file.data[:large*3/2]
	r.log().TruncateTo(&r.c, 2)
	r.collect()
	r.settle()
	if end := r.log().EndOffset(); end != 1 {
		t.Errorf("the log ends at %d, want 1, the first offset that is gone", end)
	}
}

// cutSegment takes the batches from an offset on out of a segment's file, and what
// its indexes say of them.
func cutSegment(t *testing.T, d *memDisk, base, offset int64) {
	t.Helper()
	file := d.entries[segmentPath(thePartition.String(), base, logSuffix)]
	at := 0
	for rest := file.data; len(rest) > 0; {
		b, after, err := record.Next(rest)
		if err != nil {
			t.Fatal(err)
		}
		if b.BaseOffset() >= offset {
			break
		}
		at += len(b)
		rest = after
	}
	index := func(suffix string) *memFile { return d.entries[segmentPath(thePartition.String(), base, suffix)] }
	offsets, _ := decodeOffsetIndex(index(indexSuffix).data, int64(len(file.data)))
	times, _ := decodeTimeIndex(index(timeSuffix).data)
	file.data, file.stable = file.data[:at:at], file.data[:at:at]
	s := segment{base: base, offsets: offsets, times: times}
	s.trim(offset)
	if at > 0 {
		s.maxTimestamp, s.maxOffset = 1000+10*(offset-1), offset-1
		s.seal()
	}
	*index(indexSuffix) = memFile{data: s.offsets.encode(nil), stable: s.offsets.encode(nil)}
	*index(timeSuffix) = memFile{data: s.times.encode(nil), stable: s.times.encode(nil)}
}

func checkLeft(t *testing.T, r *rig, left map[int64]bool) {
	t.Helper()
	for from := range r.log().EndOffset() {
		var want, got []int64
		for o := range r.log().EndOffset() {
			if left[o] && o >= from {
				want = append(want, o)
			}
		}
		for _, b := range r.readAll(t, from, 1+int(from%3)*100) {
			got = append(got, b.BaseOffset())
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("read from %d:\n%s", from, diff)
		}
		answer := r.offsetForTime(t, 1000+10*from)
		if text := fmt.Sprint(answer.Err, answer.Found); len(want) > 0 && (text != "<nil> true" || answer.Offset != want[0]) || len(want) == 0 && text != "<nil> false" {
			t.Fatalf("offset at the time of %d: %+v, left is %v", from, answer, want)
		}
	}
}

// Goal: a follower copies what its leader's log has, gaps of a compaction included, also
// when the topic is not compacted any more; and finds it again after a crash. Method: it
// is offered a batch behind a gap until it takes it.
func TestGapOfFormerCompaction(t *testing.T) {
	r := newRig(testConfig())
	r.create()
	r.settle()
	if err := r.appendFollower(batchOptions{}); err != nil {
		t.Fatal(err)
	}
	after := batchOptions{base: 7}
	if err := r.appendFollower(after); !errors.Is(err, ErrOffsetGap) {
		t.Fatalf("a gap that no recovery would expect: %v", err)
	}
	r.settle()
	if err := r.appendFollower(after); err != nil {
		t.Fatal(err)
	}
	r.log().Flush(&r.c)
	r.collect()
	r.settle()
	r.restart("power")
	if got := r.readAll(t, 0, 1<<20); len(got) != 2 || r.log().EndOffset() != 8 {
		t.Fatalf("%d batches up to %d after a power loss", len(got), r.log().EndOffset())
	}
}

// Goal: a follower copies a gap that is wider than the offsets of one segment, behind its
// first batch or before it, and has the same log after any shutdown. Method: two batches
// behind such a gap; everything is read from the log's start, before and after.
func TestGapWiderThanASegment(t *testing.T) {
	const far = 5_000_000_000
	cfg := testConfig()
	cfg.TopicDefaults.CleanupPolicy = config.CleanupCompact
	for _, bases := range [][]int64{{0, far, far + 1}, {far, far + 1}} {
		for _, how := range []string{"clean", "kill", "power"} {
			r := newRig(cfg)
			r.create()
			r.settle()
			for _, base := range bases {
				if err := r.appendFollower(batchOptions{base: base}); err != nil {
					t.Fatal(err)
				}
			}
			r.settle()
			r.log().Flush(&r.c)
			r.collect()
			r.settle()
			for range 2 {
				l := r.log()
				if got := r.readAll(t, 0, 1); len(got) != len(bases) || l.FlushedOffset() != far+2 || l.AppendEnd() != far+2 {
					t.Fatalf("%v, %s: %d batches, flushed up to %d of %d", bases, how, len(got), l.FlushedOffset(), l.AppendEnd())
				}
				r.restart(how)
			}
		}
	}
}

// What was compacted away before a replica copied the log may have been a producer's
// only batch: the replica cannot say that it has never written, and lets it go on.
// After a restart it still knows that it does not know.
func TestProducerInAGap(t *testing.T) {
	cfg := testConfig()
	cfg.TopicDefaults.CleanupPolicy = config.CleanupCompact
	for _, how := range []string{"", "clean", "kill"} {
		r := newRig(cfg)
		r.create()
		r.settle()
		for _, base := range []int64{0, 5} {
			if err := r.appendFollower(batchOptions{base: base}); err != nil {
				t.Fatal(err)
			}
		}
		r.settle()
		if how != "" {
			r.restart(how)
		}
		if _, err := r.append(batchOptions{producer: 7, sequence: 3}, 1); err != nil {
			t.Errorf("after the restart %q: %v", how, err)
		}
	}
}
