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
