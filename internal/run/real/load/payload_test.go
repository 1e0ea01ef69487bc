package load

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Goal: a record says which it is, and any change to it is noticed.

func TestPayload(t *testing.T) {
	at := lin.Partition{Topic: 2, Index: 7}
	b := newPayload(100, 1<<40|5, 3*time.Second, at)
	id, intended, err := readPayload(b, at)
	if err != nil || id != 1<<40|5 || intended != 3*time.Second || len(b) != 100 {
		t.Errorf("read %d, %v, %v of %d bytes", id, intended, err, len(b))
	}
	for i := range b {
		b[i] ^= 1
		if _, _, err := readPayload(b, at); err == nil {
			t.Errorf("a flipped bit in byte %d was not noticed", i)
		}
		b[i] ^= 1
	}
	if _, _, err := readPayload(b, lin.Partition{Topic: 2, Index: 8}); err == nil {
		t.Error("a record in the wrong partition was not noticed")
	}
}

// A tombstone says who it is as a value does.
func TestRecord(t *testing.T) {
	for _, want := range []journal.Record{
		{ID: 1<<40 | 5, Intended: 3 * time.Second, Partition: lin.Partition{Topic: 2, Index: 7}, Keyed: lin.Keyed{Key: 9, DueMillis: 3000, Tombstone: true}},
		{ID: 1<<40 | 6, Intended: time.Millisecond, Partition: lin.Partition{Topic: 2, Index: 7}, Keyed: lin.Keyed{Key: 0, DueMillis: 1}},
		{ID: 1<<40 | 7, Intended: time.Millisecond, Partition: lin.Partition{Topic: 2, Index: 7}, Keyed: lin.Keyed{Key: -1, DueMillis: 1}},
	} {
		r := encode(100, &want)
		got, err := Decode(r, want.Partition)
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%v\n%s", err, diff)
		}
		if (r.Value == nil) != want.Tombstone || r.Partition != want.Partition.Index {
			t.Errorf("%+v is sent as %+v", want, r)
		}
	}
}
