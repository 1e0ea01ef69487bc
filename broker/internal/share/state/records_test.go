package state

import (
	"cmp"
	"encoding/hex"
	"slices"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Goal: records are those of Kafka, byte by byte. Method: what ShareCoordinatorRecordSerde of
// 4.4.0 writes of the same.
func TestBytes(t *testing.T) {
	key := persister.Key{Group: "g", Topic: meta.TopicID{15: 1}, Partition: 2}
	full := recordValue{SnapshotEpoch: 3, Created: 11, Written: 12, State: persister.State{
		StateEpoch: 4, LeaderEpoch: 5, StartOffset: 6, DeliveryCompleteCount: 7, Batches: []persister.Batch{{First: 8, Last: 9, State: 2, DeliveryCount: 1}, {First: 10, Last: 10, State: 0, DeliveryCount: 2}},
	}}
	fresh := recordValue{State: persister.State{StateEpoch: 1, StartOffset: -1, DeliveryCompleteCount: -1}}
	for _, c := range []struct {
		t          keyType
		v          recordValue
		key, value string
	}{
		{keySnapshot, full, "00000001670000000000000000000000000000000100000002", "00000000000300000004000000050000000000000006000000000000000b000000000000000c030000000000000008000000000000000902000100000000000000000a000000000000000a0000020001000400000007"},
		{keyUpdate, full, "00010001670000000000000000000000000000000100000002", "000000000003000000050000000000000006030000000000000008000000000000000902000100000000000000000a000000000000000a0000020001000400000007"},
		{keySnapshot, fresh, "00000001670000000000000000000000000000000100000002", "0000000000000000000100000000ffffffffffffffff000000000000000000000000000000000100"},
		{keyUpdate, fresh, "00010001670000000000000000000000000000000100000002", "00000000000000000000ffffffffffffffff0100"},
	} {
		c.v.keyType = c.t
		if got := hex.EncodeToString(recordKey{c.t, key}.AppendTo(nil)); got != c.key {
			t.Errorf("key %s, want %s", got, c.key)
		}
		if got := hex.EncodeToString(c.v.AppendTo(nil)); got != c.value {
			t.Errorf("value %s, want %s", got, c.value)
		}
		if c.t == keyUpdate {
			c.v.StateEpoch, c.v.Created, c.v.Written = 0, 0, 0
		}
		got, err := readValue(c.t, c.v.AppendTo(nil))
		if diff := gocmp.Diff(&c.v, got, cmpopts.EquateEmpty(), gocmp.AllowUnexported(recordValue{})); err != nil || diff != "" {
			t.Errorf("%v (-written +read):\n%s", err, diff)
		}
	}
}

// Goal: no bytes harm the reader, and what it has read is written again as it was understood.
func FuzzRecords(f *testing.F) {
	b, _ := hex.DecodeString("00000000000300000004000000050000000000000006000000000000000b000000000000000c0200000000000000080000000000000009020001000100000400000007")
	f.Add(uint8(0), b)
	f.Add(uint8(1), b)
	f.Fuzz(func(t *testing.T, kind uint8, b []byte) {
		_, _ = readKey(b)
		v, err := readValue(keyType(kind%2), b)
		if err != nil {
			return
		}
		again, err := readValue(v.keyType, v.AppendTo(nil))
		if diff := gocmp.Diff(v, again, gocmp.AllowUnexported(recordValue{})); err != nil || diff != "" {
			t.Errorf("%v (-read +read again):\n%s", err, diff)
		}
	})
}

// Goal: of each offset from the start on, what has been delivered most often counts, then the
// greatest state, in as few batches as can be. Method: offset by offset.
func TestCombine(t *testing.T) {
	batches := rapid.Custom(func(t *rapid.T) persister.Batch {
		first := rapid.Int64Range(0, 20).Draw(t, "first")
		return persister.Batch{First: first, Last: first + rapid.Int64Range(0, 8).Draw(t, "more"), State: rapid.SampledFrom([]int8{0, 2, 4}).Draw(t, "state"), DeliveryCount: rapid.Int16Range(1, 3).Draw(t, "count")}
	})
	stronger := func(a, b persister.Batch) int {
		return cmp.Or(cmp.Compare(a.DeliveryCount, b.DeliveryCount), cmp.Compare(a.State, b.State))
	}
	rapid.Check(t, func(t *rapid.T) {
		known, added := rapid.SliceOfN(batches, 0, 6).Draw(t, "known"), rapid.SliceOfN(batches, 0, 6).Draw(t, "added")
		start := rapid.Int64Range(-1, 25).Draw(t, "start")
		var want []persister.Batch
		for at := max(start, 0); at < 30; at++ {
			here := slices.DeleteFunc(slices.Concat(known, added), func(b persister.Batch) bool { return at < b.First || at > b.Last })
			if len(here) == 0 {
				continue
			}
			b := slices.MaxFunc(here, stronger)
			if n := len(want); n > 0 && want[n-1].Last == at-1 && stronger(want[n-1], b) == 0 {
				want[n-1].Last = at
				continue
			}
			b.First, b.Last = at, at
			want = append(want, b)
		}
		if diff := gocmp.Diff(want, combine(known, added, start)); diff != "" {
			t.Fatalf("(-want +got):\n%s", diff)
		}
		if diff := gocmp.Diff(want, update(combine(nil, known, -1), added, start), cmpopts.EquateEmpty()); diff != "" {
			t.Fatalf("of what comes from there (-want +got):\n%s", diff)
		}
	})
}
