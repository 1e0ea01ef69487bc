package program

import (
	"bytes"
	"testing"

	"github.com/windtunnel/windtunnel/broker/record"
)

// Goal: a schema's id in a header frames the value, and an id that the registry does not know leaves the value as it is.
func TestSchemaIDInAHeader(t *testing.T) {
	c := New(Config{Decode: func(data []byte) []byte { return bytes.Replace(data, []byte("known"), []byte("decoded "), 1) }})
	for _, x := range [][3]string{
		{"__value_schema_id", "known", "decoded order"}, {"__value_schema_id", "other", "order"}, {"__key_schema_id", "known", "order"},
	} {
		r := &record.Record{Value: []byte("order"), Headers: []record.Header{{Key: []byte(x[0]), Value: []byte(x[1])}}}
		if got := c.decodePart(r, r.Value, "__value_schema_id"); string(got) != x[2] {
			t.Errorf("%q: %s", x, got)
		}
	}
}

// Goal: the selectors of the work see the decoded key and value, and a tombstone stays one, whatever its headers say.
func TestWorkSeesDecodedRecords(t *testing.T) {
	decode := func(data []byte) []byte { return bytes.ToUpper(data) }
	c := New(Config{Decode: decode, Work: []Work{{From: "in", To: "out", Match: byKey}}})
	if got := c.decode(&record.Record{Key: []byte("k"), Value: []byte("v")}); string(got.Key)+string(got.Value) != "KV" {
		t.Errorf("%q and %q", got.Key, got.Value)
	}
	tombstone := &record.Record{Headers: []record.Header{{Key: []byte("__value_schema_id"), Value: []byte("id")}}}
	if got := c.decode(tombstone); len(got.Value) > 0 {
		t.Errorf("a tombstone has the value %q", got.Value)
	}
}
