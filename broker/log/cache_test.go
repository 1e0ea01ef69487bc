package log

import (
	"slices"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Goal: whatever offset a reader asks for, it gets the recent batches from the one that
// holds it on. Method: tails of all lengths, with gaps between batches and with entries
// that are gone; the answer is what a search from the first one finds.
func TestTailFrom(t *testing.T) {
	for length := range 40 {
		for gone := 0; gone <= length; gone += 1 + length/5 {
			x := tail{head: gone}
			offset := int64(100)
			for i := range length {
				offset += int64(i % 4 / 3) // a gap before each fourth batch
				next := offset + 1 + int64(i%3)
				x.entries = append(x.entries, tailEntry{base: offset, next: next})
				offset = next
			}
			for at := int64(98); at < offset+3; at++ {
				live := x.live()
				want := slices.IndexFunc(live, func(e tailEntry) bool { return e.next > at })
				if len(live) == 0 || at < live[0].base {
					want = -1
				}
				got := x.from(at)
				if want < 0 && len(got) > 0 || want >= 0 && !slices.Equal(got, live[want:]) {
					t.Fatalf("offset %d of %v: %v, want those from %d on", at, live, got, want)
				}
			}
		}
	}
}

// Goal: recent batches do not keep the large requests that they came in. Method: small
// ones for quiet logs come in one request with a large one for a busy log.
func TestTailsKeepNoRequests(t *testing.T) {
	r := newRig(testConfig())
	r.cfg.TopicDefaults.SegmentBytes = 1 << 20
	busy := r.create()
	quiet := r.m.Create(&r.c, Partition{"quiet", 0}, meta.TopicID{9}, r.cfg.TopicDefaults)
	large, small := r.batch(batchOptions{bytes: 100_000}), r.batch(batchOptions{bytes: 100})
	for range 100 {
		request := r.pool.Get(large.Len() + small.Len())
		at := copy(request.Bytes(), large.Bytes())
		copy(request.Bytes()[at:], small.Bytes())
		_, err := busy.Append(&r.c, request, 0, at, 0)
		if _, err2 := quiet.Append(&r.c, request, at, request.Len(), 0); err != nil || err2 != nil {
			t.Fatal(err, err2)
		}
		request.Release()
		r.collect()
		r.settle()
	}
	kept := map[*edge.Buffer]bool{}
	bytes := 0
	for _, e := range append(quiet.tail.live(), busy.tail.live()...) {
		if !kept[e.slice.Buffer] {
			bytes += e.slice.Buffer.Cap()
		}
		kept[e.slice.Buffer] = true
	}
	if len(quiet.tail.live()) != 100 || int64(bytes) > tailWasteMax*r.m.tailBytes {
		t.Fatalf("%d batches of %d bytes keep %d bytes", len(kept), r.m.tailBytes, bytes)
	}
}

// Goal: a leader keeps the large batches that a producer has in flight for its followers, and a
// follower spends no memory on them but can still serve them.
func TestTailOfLargeBatches(t *testing.T) {
	cfg := testConfig()
	cfg.TopicDefaults.SegmentBytes = 1 << 30
	r := newRig(cfg)
	l := r.create()
	for range 5 {
		r.mustAppend(t, batchOptions{bytes: 500 << 10}, 0)
	}
	if n := len(l.tail.live()); n != 5 {
		t.Errorf("the leader keeps %d of 5 batches", n)
	}
	if err := r.appendFollower(batchOptions{bytes: followerTailBytesMax, base: 5}); err != nil {
		t.Fatal(err)
	}
	r.settle()
	if n := len(r.readAll(t, 0, 1<<20)); n != 6 || r.m.tailBytes != 0 {
		t.Errorf("the follower serves %d of 6 batches and keeps %d bytes", n, r.m.tailBytes)
	}
}

// Goal: old batches leave the tails only while those are large, and are then read from disk, whose chunks go
// once their reader has finished.
func TestCachesShrinkWithAge(t *testing.T) {
	for _, c := range []struct {
		tailBytes int64
		want      int
	}{{tailBytesMax, 21}, {tailBytesMax / 1024, 1}} {
		cfg := testConfig()
		cfg.TopicDefaults.SegmentBytes = 1 << 30
		r := newRig(cfg)
		r.m.limits.tailBytes, r.m.limits.tailBytesPerLog = c.tailBytes, c.tailBytes
		l := r.create()
		for range 20 {
			r.mustAppend(t, batchOptions{bytes: 100}, 0)
		}
		r.settle()
		r.advance(2 * tailAgeMax)
		r.mustAppend(t, batchOptions{bytes: 5000}, 0)
		r.settle()
		if n := len(l.tail.live()); n != c.want {
			t.Errorf("with room for %d bytes, the tail has %d batches, want %d", c.tailBytes, n, c.want)
		}
		if n := len(r.readAll(t, 0, 1<<20)); n != 21 || (r.m.cold.lruBytes > 0) != (c.want < n) {
			t.Errorf("%d of 21 batches were read, and %d bytes are cached", n, r.m.cold.lruBytes)
		}
		for range 2 {
			r.advance(time.Duration(cfg.ReplicaHighWatermarkCheckpointIntervalMillis) * time.Millisecond)
		}
		if r.m.cold.lruBytes != 0 {
			t.Errorf("%d bytes stay cached without a reader", r.m.cold.lruBytes)
		}
	}
}

// Goal: a lookup by time ends, also where more records of long ago follow its place in the
// time index than the cache of cold reads holds. Method: a backfill of twice as many reads
// as it has places for.
func TestLookupBehindABackfill(t *testing.T) {
	cfg := testConfig()
	cfg.TopicDefaults.SegmentBytes = 1 << 30
	r := newRig(cfg)
	r.m.limits.coldBytes, r.m.limits.tailBytesPerLog = 500, 500
	r.create()
	r.settle()
	for n := range int64(2*coldChunksMax + 3) {
		o := batchOptions{timestamp: 1000, bytes: 400}
		if n == 0 || n > 2*coldChunksMax {
			o.timestamp = 2000 + n
		}
		r.mustAppend(t, o, 0)
	}
	r.settle()
	if got := r.offsetForTime(t, 2001); got.Offset != 2*coldChunksMax+1 || got.Err != nil {
		t.Fatalf("%+v", got)
	}
}

// Goal: nobody is given what a truncation has cut off, also if the disk had read it before.
// Method: the answer of a cold read comes when other batches lie in its place.
func TestReadFromBeforeACut(t *testing.T) {
	r := newRig(testConfig())
	r.m.limits.tailBytesPerLog = 1
	l := r.create()
	r.fill(t, 3)
	r.settle()
	if got := l.Read(&r.c, 1, 1000, 3, true, nil); !got.Loading {
		t.Fatalf("%+v", got)
	}
	r.collect()
	late := r.disk.step(0)
	l.TruncateTo(&r.c, 1)
	r.collect()
	r.settle()
	for range 3 {
		r.mustAppend(t, batchOptions{bytes: 300}, 1)
	}
	r.settle()
	r.m.Disk(&r.c, &late)
	r.collect()
	for _, b := range r.readAll(t, 1, 1000) {
		if b.LeaderEpoch() != 1 {
			t.Errorf("offset %d has the batch of leader epoch %d", b.BaseOffset(), b.LeaderEpoch())
		}
	}
}
