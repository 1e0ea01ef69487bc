package audit

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"
)

// write stores and acknowledges records without an ID, as a script's produce() sends them.
func (w *world) write(values ...string) {
	w.ledger.ExpectUnstamped()
	for _, value := range values {
		r := w.store([]byte(value))
		w.ledger.Acked(r, Ack{Offset: r.Offset})
	}
}

// produceWithoutAcks sends records with acks=0, so their offsets are unknown.
func (w *world) produceWithoutAcks(records int) {
	for range records {
		value, id := w.stamped(1, generator)
		w.ledger.Acked(w.store(value), Ack{ID: id, Offset: noOffset})
	}
}

var missingRecords = map[string]struct {
	story func(*world) Counts
	want  Counts
}{
	"another client overwrites a script's record": {func(w *world) Counts {
		w.write("a", "b")
		w.truncate(1)
		w.store([]byte("c"))
		return w.check(0, 2, nil)
	}, Counts{Acked: 2, LossOnly: 1, Lost: 1}},
	"the same value with another key": {func(w *world) Counts {
		w.write("a")
		w.log[0].Key = []byte("other")
		return w.check(0, 1, nil)
	}, Counts{Acked: 1, Lost: 1}},
	"a script's records before and after the read": {func(w *world) Counts {
		w.write("a", "b", "c", "d")
		return w.check(1, 2, nil)
	}, Counts{Acked: 4, Removed: 1, LossOnly: 1, Unverified: 2}},
	"a script's record with acks=0": {func(w *world) Counts {
		w.ledger.Acked(&kgo.Record{}, Ack{Offset: noOffset})
		return w.check(0, 0, nil)
	}, Counts{Acked: 1, Unidentified: 1}},
	"a loss at the first offset that retention has kept": {func(w *world) Counts {
		w.produce(3)
		w.truncate(2)
		w.produce(2)
		return w.check(2, 4, nil)
	}, Counts{Acked: 5, Removed: 2, Lost: 1}},
	"a loss right after a compacted offset": {func(w *world) Counts {
		w.produce(4)
		w.truncate(3)
		w.produce(2)
		return w.check(0, 5, func(offset int64) bool { return offset != 2 })
	}, Counts{Acked: 6, Removed: 1, Lost: 1}},
	"a redelivery is no duplicate and no truncation": {func(w *world) Counts {
		w.produce(5)
		w.consume(0)
		w.ledger.Delivered(w.log[4], 0)
		w.ledger.Delivered(w.log[1], 0)
		return w.check(5, 5, nil)
	}, Counts{Acked: 5}},
	"acks=0, retention, and a later loss": {func(w *world) Counts {
		w.produceWithoutAcks(5)
		w.truncate(4)
		return w.check(2, 4, nil)
	}, Counts{Acked: 5, Removed: 2, Lost: 1}},
	"acks=0 and one compacted offset": {func(w *world) Counts {
		w.produceWithoutAcks(5)
		return w.check(0, 5, func(offset int64) bool { return offset != 2 })
	}, Counts{Acked: 5, Removed: 1}},
	"acks=0 and a compacted log": {func(w *world) Counts {
		w.produceWithoutAcks(4 * gapsMax)
		return w.check(0, 4*gapsMax, func(offset int64) bool { return offset%2 == 1 })
	}, Counts{Acked: 4 * gapsMax, Removed: 4 * gapsMax}},
	"acks=0 and a read that ends early": {func(w *world) Counts {
		w.produceWithoutAcks(5)
		return w.check(0, 3, nil)
	}, Counts{Acked: 5, Unverified: 2}},
}

// Goal: a missing record is lost, unless retention, compaction or the end of the read explains its absence.
func TestMissingRecords(t *testing.T) {
	for name, c := range missingRecords {
		if diff := cmp.Diff(c.want, c.story(newWorld(t))); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

// Goal: a value carries its intended send from 16 bytes on, and other values are not taken for generated ones.
func TestDue(t *testing.T) {
	value := make([]byte, TimeBytes)
	if _, stamped := Due(value); stamped {
		t.Error("zeros count as a stamp")
	}
	Stamp(value, time.Unix(0, 123), generator, 1)
	if due, stamped := Due(value); due != 123 || !stamped || IDOf(value, generator) != 0 {
		t.Errorf("due at %d, stamped: %v, ID %d", due, stamped, IDOf(value, generator))
	}
}

// Goal: the bound on missing records does not end the check of a long log that has them all.
func TestLongLog(t *testing.T) {
	const records = pendingMax/2 + 10
	w := newWorld(t)
	_, first := w.stamped(1, generator)
	p := w.ledger.partition(0)
	for offset := range int64(records) {
		w.ledger.Acked(&kgo.Record{}, Ack{ID: first + ID(offset), Offset: offset})
	}
	p.stored = p.generated
	p.bounds = bounds{readTo: records, target: records, logEnd: records, settled: true}
	if result := w.ledger.compare(nil); result.Total() != (Counts{Acked: records}) {
		t.Errorf("%+v", result)
	}
}
