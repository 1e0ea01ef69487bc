package audit

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"pgregory.net/rapid"
)

// timed stores a record of a stream, and acknowledges it with the times of its request and its response.
func (w *world) timed(stream uint32, sent, at int64) *kgo.Record {
	value, id := w.stamped(stream, generator)
	r := w.store(value)
	w.ledger.Acked(r, Ack{ID: id, Offset: r.Offset, Sent: sent, At: at})
	return r
}

func (w *world) foreign() *kgo.Record { return w.store([]byte("of another client")) }

// history does a final read of the whole log.
func (w *world) history() History {
	p, end := w.ledger.partition(0), int64(len(w.log))
	p.bounds = bounds{readTo: end, target: end, logEnd: end, settled: true}
	for _, r := range w.log {
		p.stored.add(w.ledger.spool, w.ledger.runOf(r))
	}
	return w.ledger.compare(nil).Histories[0]
}

var histories = map[string]struct {
	story  func(*world)
	kind   string
	offset int64
}{
	"concurrent writes in either order, beside another client": {story: func(w *world) {
		w.foreign()
		w.timed(1, 5, 20)
		w.foreign()
		w.timed(2, 1, 5)
		for _, r := range slices.Concat(w.log, w.log) {
			w.ledger.Delivered(r, 5)
		}
	}},
	"a write lands before one that was acknowledged before it was sent": {func(w *world) {
		w.foreign()
		w.timed(1, 6, 20)
		w.foreign()
		w.timed(2, 1, 5)
	}, "stale-append", 1},
	"a write lands before a record that was read before it was sent": {func(w *world) {
		w.timed(1, 6, 20)
		w.ledger.Delivered(w.foreign(), 5)
	}, "stale-append", 0},
	"a record is read before it was sent": {func(w *world) { w.ledger.Delivered(w.timed(1, 6, 20), 5) }, "stale-append", 0},
	"a record is in the log, but not at its acknowledged offset": {func(w *world) {
		w.produce(2)
		value, id := w.stamped(1, generator)
		w.ledger.Acked(&kgo.Record{}, Ack{ID: id, Offset: 2})
		w.foreign()
		w.store(value)
	}, "inconsistent-offset", 2},
	"another client's record is read, and then cut off": {func(w *world) {
		w.produce(2)
		w.foreign()
		w.consume(0)
		w.truncate(2)
	}, "phantom-read", 2},
	"another client's record is read, and then replaced": {func(w *world) {
		w.produce(2)
		w.foreign()
		w.consume(0)
		w.truncate(2)
		w.foreign()
	}, "phantom-read", 2},
	"a second group gets another record": {func(w *world) {
		w.produce(2 * observationMax)
		w.consume(0)
		w.ledger.Delivered(&kgo.Record{Offset: observationMax + 1, Value: w.log[0].Value}, 0)
	}, "phantom-read", observationMax + 1},
	"a group that starts again gets another record": {func(w *world) {
		w.produce(2)
		w.foreign()
		w.produce(2)
		w.consume(0)
		w.ledger.Delivered(w.log[4], 0)
		w.ledger.Delivered(&kgo.Record{Offset: 1, Value: w.log[0].Value}, 0)
	}, "phantom-read", 1},
	"a script's record is read with other content": {func(w *world) {
		w.write("a", "b")
		w.ledger.Delivered(&kgo.Record{Offset: 1, Value: []byte("c")}, 0)
	}, "phantom-read", 1},
	"a generator that only reads gets two records at one offset": {func(w *world) {
		w.foreign()
		w.consume(0)
		w.truncate(0)
		w.foreign()
		w.consume(0)
	}, "phantom-read", 0},
}

// Goal: each planted violation is found at its offset, although no record is lost, duplicated or reordered.
func TestHistories(t *testing.T) {
	for name, c := range histories {
		w := newWorld(t)
		c.story(w)
		h := w.history()
		got := Violation{}
		if h.Violation != nil {
			got = *h.Violation
		}
		if got.Kind != c.kind || got.Offset != c.offset || h.Doubt != "" {
			t.Errorf("%s: %+v with the doubt %q, want %s at %d", name, got, h.Doubt, c.kind, c.offset)
		}
		if c.kind == "stale-append" && !h.Porcupine.HasRejected {
			t.Errorf("%s: porcupine has accepted it", name)
		}
	}
}

// Goal: joining records into operations and leaving out other clients' offsets changes no verdict on the order of writes.
// Method: the definition compares all pairs of records.
func TestOrderInTimeIsThatOfTheDefinition(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w, isLinearizable := newWorld(t), true
		var latestSent int64
		var acks []Ack
		for i := range rapid.Int64Range(1, 30).Draw(t, "records") {
			if rapid.IntRange(0, 4).Draw(t, "foreign") == 0 {
				w.foreign()
			}
			value, id := w.stamped(1, generator)
			sent := i + rapid.Int64Range(0, 4).Draw(t, "sent")
			ack := Ack{ID: id, Offset: w.store(value).Offset, Sent: sent, At: sent + rapid.Int64Range(0, 9).Draw(t, "latency")}
			isLinearizable = isLinearizable && latestSent <= ack.At
			latestSent, acks = max(latestSent, sent), append(acks, ack)
		}
		for _, ack := range acks {
			w.ledger.Acked(&kgo.Record{}, ack)
		}
		if h := w.history(); h.Doubt != "" || (h.Violation == nil) != isLinearizable || h.Porcupine.HasRejected == isLinearizable {
			t.Fatalf("linearizable: %v, but %+v with %+v for %+v", isLinearizable, h.Violation, h.Porcupine, acks)
		}
	})
}

// Goal: a history that is longer than what the checkers keep passes, and a violation at its end is still found.
func TestLongHistory(t *testing.T) {
	for _, isPlanted := range []bool{false, true} {
		w := newWorld(t)
		const writes = 2 * porcupineOperationsMax
		for i := range int64(writes) {
			w.timed(1, 10*i, 10*i+5)
			w.foreign()
			w.ledger.Delivered(w.log[i], 10*i+6) // a consumer that falls behind
		}
		if isPlanted {
			w.timed(1, 0, 1)
		}
		if h := w.history(); (h.Violation != nil) != isPlanted || h.Doubt != "" || !h.Porcupine.IsPartial || h.Porcupine.Operations == 0 {
			t.Errorf("planted: %v, found %+v, doubt %q, porcupine %+v", isPlanted, h.Violation, h.Doubt, h.Porcupine)
		}
	}
}

// Goal: a check that has not seen everything has a doubt.
func TestUnfinishedHistories(t *testing.T) {
	w := newWorld(t)
	w.produce(3)
	w.ledger.spool.err = errors.New("no space left on device")
	if h := w.history(); !strings.Contains(h.Doubt, "TMPDIR") || h.Violation != nil {
		t.Errorf("with a full disk: %+v", h)
	}
	w = newWorld(t)
	w.produce(3)
	w.foreign()
	w.consume(0)
	w.check(0, 3, nil)
	if h := w.ledger.partition(0).checkHistory(w.ledger.spool); !strings.Contains(h.Doubt, "did not reach") {
		t.Errorf("with a final read that ends early: %+v", h)
	}
}

// Goal: a history has the leader epochs of its log, by which a merge compares the generators.
func TestEpochs(t *testing.T) {
	w := newWorld(t)
	w.produce(3)
	w.truncate(3)
	w.foreign()
	w.produce(1)
	if got, want := w.history().Log, []Epoch{{0, 0, 3}, {1, 3, 5}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// Goal: a joint operation has only consecutive offsets, and the times at which all of its records were in flight.
func TestJoin(t *testing.T) {
	o := operation{offset: 3, count: 1, sent: 1, returned: 8}
	if o.join(operation{offset: 5, count: 1, sent: 1, returned: 8}) || !o.join(operation{offset: 4, count: 1, sent: 2, returned: 9}) {
		t.Error("only the next offset joins")
	}
	if want := (operation{offset: 3, count: 2, sent: 2, returned: 8}); o != want {
		t.Errorf("got %+v, want %+v", o, want)
	}
}
