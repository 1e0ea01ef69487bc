package audit

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/linearizability"
)

const generator = 7

// world is one partition's log, and a ledger that is told what its clients see.
type world struct {
	ledger *Ledger
	log    []*kgo.Record
	epoch  int32
	sent   [3]uint64
}

func newWorld(t interface{ Cleanup(func()) }) *world {
	spool := &Spool{}
	t.Cleanup(spool.Close)
	return &world{ledger: NewLedger("orders", generator, spool)}
}

func (w *world) stamped(stream uint32, by uint64) ([]byte, ID) {
	w.sent[stream]++
	id, value := linearizability.NewBatchID(stream, w.sent[stream]), make([]byte, StampBytes)
	Stamp(value, time.Unix(0, 0), by, id)
	return value, id
}

func (w *world) store(value []byte) *kgo.Record {
	w.log = append(w.log, &kgo.Record{Value: value, Offset: int64(len(w.log)), LeaderEpoch: w.epoch})
	return w.log[len(w.log)-1]
}

func (w *world) produce(records int) {
	for range records {
		value, id := w.stamped(1, generator)
		r := w.store(value)
		w.ledger.Acked(r, Ack{ID: id, Offset: r.Offset})
	}
}

func (w *world) truncate(to int) { w.log, w.epoch = w.log[:to], w.epoch+1 }

func (w *world) consume(from int) {
	for _, r := range w.log[from:] {
		w.ledger.Delivered(r, 0)
	}
}

// check does a final read of the records from one offset up to another that are kept.
func (w *world) check(from, to int, kept func(offset int64) bool) Counts {
	p := w.ledger.partition(0)
	p.bounds = bounds{readFrom: int64(from), readTo: int64(to), target: int64(len(w.log)), logEnd: int64(len(w.log)), settled: true}
	for _, r := range w.log[from:to] {
		if kept == nil || kept(r.Offset) {
			p.stored.add(w.ledger.spool, w.ledger.runOf(r))
		}
	}
	result := w.ledger.compare(errors.New("no leader"))
	return result.Total()
}

// Goal: whatever retries, failures, other generators and truncations do to a log, the counts are those of comparing whole lists.
func TestCountsAreThoseOfTheLists(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w, acked := newWorld(t), map[ID]bool{}
		withOffsets := rapid.Bool().Draw(t, "offsets")
		ack := func(r *kgo.Record, id ID) {
			acked[id] = true
			w.ledger.Acked(r, Ack{ID: id, Offset: map[bool]int64{true: r.Offset, false: -1}[withOffsets]})
		}
		for range rapid.IntRange(1, 600).Draw(t, "steps") {
			stream := rapid.Uint32Range(1, 2).Draw(t, "stream")
			value, id := w.stamped(stream, generator)
			switch rapid.IntRange(0, 12).Draw(t, "what") {
			case 0: // a retry
				w.store(value)
				ack(w.store(value), id)
			case 1:
				w.store(value)
				w.ledger.Failed(id)
			case 2:
				w.ledger.Failed(id)
			case 3:
				other, _ := w.stamped(stream, generator+1)
				w.store(other)
			case 4:
				w.truncate(rapid.IntRange(max(0, len(w.log)-20), len(w.log)).Draw(t, "to"))
			case 5: // the next one overtakes it
				nextValue, next := w.stamped(stream, generator)
				second, first := w.store(nextValue), w.store(value)
				ack(first, id)
				ack(second, next)
			case 6: // a late copy of any earlier one
				if len(w.log) > 0 {
					w.store(rapid.SampledFrom(w.log).Draw(t, "copy").Value)
				}
			default:
				ack(w.store(value), id)
			}
		}
		want := Counts{Acked: int64(len(acked)), Lost: int64(len(acked))}
		seen, highest := map[ID]bool{}, map[uint32]ID{}
		for _, r := range w.log {
			switch id := IDOf(r.Value, generator); {
			case !acked[id]:
			case seen[id]:
				want.Duplicated++
			default:
				seen[id] = true
				want.Lost--
				if id < highest[id.Producer()] {
					want.Reordered++
				}
				highest[id.Producer()] = max(highest[id.Producer()], id)
			}
		}
		if diff := cmp.Diff(want, w.check(0, len(w.log), nil)); diff != "" {
			t.Fatal(diff)
		}
	})
}

// Goal: records that nothing could see are counted as such, never as lost and never as verified.
func TestIncompleteLogs(t *testing.T) {
	unstamped := func(w *world, records int) {
		w.ledger.ExpectUnstamped()
		for range records {
			r := w.store([]byte("the same value"))
			w.ledger.Acked(r, Ack{Offset: r.Offset})
		}
	}
	for name, c := range map[string]struct {
		story func(*world) Counts
		want  Counts
	}{
		"retention": {func(w *world) Counts { w.produce(100); return w.check(40, 100, nil) }, Counts{Acked: 100, Removed: 40}},
		"retention behind a consumer": {func(w *world) Counts {
			w.produce(100)
			w.consume(0)
			return w.check(40, 100, nil)
		}, Counts{Acked: 100}},
		"delivered, lost, and then removed": {func(w *world) Counts {
			w.produce(50)
			w.consume(0)
			w.truncate(30)
			w.produce(70)
			w.consume(30)
			return w.check(80, 100, nil)
		}, Counts{Acked: 120, Lost: 20}},
		"a read that ends early": {func(w *world) Counts { w.produce(100); return w.check(0, 70, nil) }, Counts{Acked: 100, Unverified: 30}},
		"compaction": {func(w *world) Counts {
			w.produce(20_010)
			w.truncate(20_000)
			return w.check(0, 20_000, func(offset int64) bool { return offset%2 == 1 })
		}, Counts{Acked: 20_010, Removed: 10_000, LossOnly: 10_000, Lost: 10}},
		"equal records without an id": {func(w *world) Counts {
			unstamped(w, 5000)
			w.truncate(4990)
			unstamped(w, 4)
			return w.check(0, 4994, nil)
		}, Counts{Acked: 5004, LossOnly: 4994, Lost: 10}},
		"a full temporary file": {func(w *world) Counts {
			w.produce(10)
			w.ledger.spool.err = errors.New("no space left on device")
			return w.check(0, 10, nil)
		}, Counts{Acked: 10, Unverified: 10}},
	} {
		if diff := cmp.Diff(c.want, c.story(newWorld(t))); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}
