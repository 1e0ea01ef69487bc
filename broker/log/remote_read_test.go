package log

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
)

// serveStore completes all reads from the store, the newest first, and returns their number.
func (x *tieredLog) serveStore() (reads int) {
	for ; len(x.out.Store) > 0; reads++ {
		op := x.out.Store[len(x.out.Store)-1]
		x.out.Store = x.out.Store[:len(x.out.Store)-1]
		object := x.objects[op.Key]
		data := slices.Clone(object[op.Offset:min(op.Offset+op.Length, int64(len(object)))])
		x.rig.m.Store(&x.c, &edge.StoreResult{Token: op.Token, Data: edge.NewBuffer(data)})
	}
	x.collect()
	x.rig.settle()
	return reads
}

// fetch reads one batch at each offset for one Fetch request, and describes the results.
func (x *tieredLog) fetch(w *FetchLoads, offsets ...int64) (results []string) {
	w.Reset(true)
	w.RemoteWaitMillis = 500
	for _, offset := range offsets {
		switch r := x.ReadForFetch(&x.c, w, offset, 400, x.EndOffset(), true, nil); {
		case errors.Is(r.Err, ErrCorrupt):
			results = append(results, "corrupt")
		case r.Err != nil:
			results = append(results, "failed")
		case r.Loading:
			results = append(results, "loading")
		case len(r.Slices) == 0:
			results = append(results, "nothing")
		default:
			results = append(results, fmt.Sprint(record.Batch(r.Slices[0].Bytes()).BaseOffset()))
		}
	}
	return results
}

func (x *tieredLog) followKafka(t *testing.T, release string) {
	properties := []config.KV{{Name: "windtunnel.behavior", Value: "apache-kafka"}, {Name: "windtunnel.kafka.release", Value: release}}
	cfg, err := config.ParseBroker(properties)
	if err != nil {
		t.Fatal(err)
	}
	x.rig.m.cfg.Behavior, x.rig.m.cfg.Release = cfg.Behavior, cfg.Release
}

// Goal: a fetch of the offsets 0, 1, 2 and 4 has Kafka's limits on remote reads, and each offset gets its own batch.
func TestRemoteFetches(t *testing.T) {
	const allLoad = "[loading loading loading loading]"
	damage := func(x *tieredLog) { x.objects[x.Remote().ObjectKey(x.uploads[2].SegmentID)][100] ^= 1 }
	runTiered(t, func(x *tieredLog) string {
		x.deleteLocal()
		var w FetchLoads
		first := x.fetch(&w, 0, 1, 2, 4)
		started, waits := len(x.out.Store), w.InFlight()
		x.serveStore()
		if !waits || w.InFlight() {
			return "the fetch does not wait exactly as long as its reads take"
		}
		return fmt.Sprint(first, started, x.fetch(&w, 0, 1, 2, 4))
	}, []tieredCase{
		{"no limit", allLoad + " 4 [0 1 2 4]", func(*tieredLog) {}},
		{"remote.log.reader.threads", allLoad + " 2 [0 1 2 4]", func(x *tieredLog) { x.rig.m.cfg.Tiering.Readers = 2 }},
		{"remote.log.reader.max.pending.tasks", allLoad + " 1 [0 1 2 failed]", func(x *tieredLog) {
			x.rig.m.cfg.Tiering.Readers, x.rig.m.cfg.Tiering.PendingReadsMax = 1, 2
		}},
		{"one remote partition in a fetch (KAFKA-14915)", "[loading nothing nothing nothing] 1 [0 loading nothing nothing]",
			func(x *tieredLog) { x.followKafka(t, "4.1") }},
		{"Kafka 4.2 reads all", allLoad + " 4 [0 1 2 4]", func(x *tieredLog) { x.followKafka(t, "4.2") }},
		{"a wrong CRC", allLoad + " 4 [0 1 2 corrupt]", damage},
		{"Kafka leaves the CRC to the consumer", allLoad + " 4 [0 1 2 4]", func(x *tieredLog) { x.followKafka(t, "4.2"); damage(x) }},
	})
}

// Goal: a read that returns too few bytes is an error under either behavior, and Kafka drops a result that comes after its fetch.
func TestRemoteReadsThatEndBadly(t *testing.T) {
	// respond serves the indexes, and lets a case change the result of the read of the batches.
	respond := func(x *tieredLog, change func(*edge.StoreResult)) string {
		x.deleteLocal()
		x.fetch(new(FetchLoads), 2)
		for i := range 2 {
			op := x.out.Store[i]
			result := &edge.StoreResult{Token: op.Token, Data: edge.NewBuffer(slices.Clone(x.objects[op.Key][op.Offset:][:op.Length]))}
			if i == 1 {
				change(result)
			}
			x.rig.m.Store(&x.c, result)
		}
		return x.fetch(new(FetchLoads), 2)[0]
	}
	for _, followsKafka := range []bool{false, true} {
		for name, c := range map[string]struct {
			isLate bool
			change func(*edge.StoreResult)
			want   string
		}{
			"a whole read":   {false, func(*edge.StoreResult) {}, "2"},
			"a short read":   {false, func(r *edge.StoreResult) { r.Data.Shorten(r.Data.Len() - 1) }, "corrupt"},
			"a failure":      {false, func(r *edge.StoreResult) { r.Err = edge.StoreUnavailable }, "failed"},
			"a late read":    {true, func(*edge.StoreResult) {}, "2"},
			"a late failure": {true, func(r *edge.StoreResult) { r.Err = edge.StoreUnavailable }, "failed"},
		} {
			x := newTieredLog(t)
			if followsKafka {
				x.followKafka(t, "4.2")
			}
			got := respond(x, func(r *edge.StoreResult) {
				if c.change(r); c.isLate {
					x.c.Now = x.c.Now.Add(500 * time.Millisecond)
				}
			})
			if c.isLate && followsKafka {
				c.want = "loading"
			}
			if got != c.want {
				t.Errorf("%s, as Kafka %t: got %s, want %s", name, followsKafka, got, c.want)
			}
		}
	}
}

// Goal: the broker keeps the indexes of a limited number of remote segments, and reads the indexes of the others again.
func TestOldRemoteSegmentsAreClosed(t *testing.T) {
	x := newEmptyTieredLog()
	for range 2*openRemoteMax + 8 {
		x.mustAppend(t, batchOptions{bytes: 400}, 0)
	}
	x.uploadAll()
	x.deleteLocal()
	for range 2 {
		for _, s := range x.uploads {
			x.fetch(new(FetchLoads), s.Base)
			x.serveStore()
			if got := x.fetch(new(FetchLoads), s.Base)[0]; got != fmt.Sprint(s.Base) {
				t.Fatalf("offset %d returns %s", s.Base, got)
			}
		}
	}
	if open := len(x.rig.m.remote.open); len(x.uploads) <= openRemoteMax || open != openRemoteMax {
		t.Errorf("%d of %d segments are open, want %d", open, len(x.uploads), openRemoteMax)
	}
}

// Goal: two fetches of one offset share one read, because each read has a price.
func TestFetchesShareARemoteRead(t *testing.T) {
	x := newTieredLog(t)
	x.deleteLocal()
	x.fetch(new(FetchLoads), 2)
	x.fetch(new(FetchLoads), 2)
	if reads := x.serveStore(); reads != 2 {
		t.Errorf("the store had %d reads, want one for the indexes and one for the batch", reads)
	}
}

// Goal: a lookup by time reads only the object that has the record, and skips an offset only if no object can have that offset.
func TestRemoteLookupsByTime(t *testing.T) {
	lookUp := func(x *tieredLog, millis int64) string {
		reads, r := 0, TimeResult{Loading: true}
		for r.Loading && reads < 10 {
			r = x.OffsetForTime(&x.c, millis, x.EndOffset(), r.Next)
			reads += x.serveStore()
		}
		if errors.Is(r.Err, ErrRemoteNotReady) {
			return "not ready"
		}
		return fmt.Sprintf("%d after %d reads", r.Offset, reads)
	}
	setCatalog := func(isComplete bool, bases ...int64) func(*tieredLog) {
		return func(x *tieredLog) {
			x.deleteLocal()
			x.list(bases...)
			x.Remote().isComplete = isComplete
		}
	}
	runTiered(t, func(x *tieredLog) string { return lookUp(x, 105) + ", " + lookUp(x, 108) }, []tieredCase{
		{"a complete catalog", "5 after 2 reads, 8 after 0 reads", setCatalog(true, 0, 2, 4, 6)},
		{"a stale catalog that lacks nothing", "5 after 2 reads, 8 after 0 reads", setCatalog(false, 0, 2, 4, 6)},
		{"a hole", "6 after 2 reads, 8 after 0 reads", setCatalog(true, 0, 2, 6)},
		{"a hole before the local log", "5 after 2 reads, 8 after 0 reads", setCatalog(true, 0, 2, 4)},
		{"a stale catalog with a hole", "not ready, not ready", setCatalog(false, 0, 2, 6)},
		{"a stale catalog without the newest segment", "5 after 2 reads, not ready", setCatalog(false, 0, 2, 4)},
	})
}

// Goal: read_committed gets the same aborted transactions for any range of offsets, wherever the segments lie.
func TestAbortedTransactionsDoNotDependOnTheTier(t *testing.T) {
	x := newEmptyTieredLog()
	sequences := map[int64]int32{}
	// A positive number is a record of that producer, and a negative number aborts its transaction.
	for _, producer := range []int64{1, 2, -2, 1, 3, 2, -1, 3, -3, 1, 2, -2, -1, 4, 4, -4} {
		if producer > 0 {
			x.mustAppend(t, batchOptions{bytes: 300, producer: producer, sequence: sequences[producer], txn: true}, 0)
			sequences[producer]++
		} else if _, err := x.appendMarker(record.Marker{ProducerID: -producer}, 0); err != nil {
			t.Fatal(err)
		}
	}
	x.uploadAll()
	allRanges := func() map[[2]int64][]AbortedTxn {
		found := map[[2]int64][]AbortedTxn{}
		for to := range x.EndOffset() + 1 {
			for from := range to {
				found[[2]int64{from, to}] = x.Aborted(nil, from, to)
			}
		}
		return found
	}
	want := allRanges()
	x.deleteLocal()
	if len(want[[2]int64{0, 16}]) != 6 || x.LocalStartOffset() != 13 {
		t.Fatalf("the local log starts at %d, and has aborted %v", x.LocalStartOffset(), want[[2]int64{0, 16}])
	}
	for _, s := range x.uploads {
		x.fetch(new(FetchLoads), s.Base)
		x.serveStore()
	}
	if diff := cmp.Diff(want, allRanges()); diff != "" {
		t.Error(diff)
	}
}
