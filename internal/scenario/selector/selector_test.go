package selector

import (
	"testing"

	"github.com/windtunnel/windtunnel/broker/record"
)

func TestID(t *testing.T) {
	r := &record.Record{Value: []byte(`{"id": "a\u0062", "n": 12345678901234567890, "gone": null, "items": [{"sku": {"x": 1}}]}`),
		Headers: []record.Header{{Key: []byte("trace"), Value: []byte("old")}, {Key: []byte("trace"), Value: []byte("new")}}}
	for text, want := range map[string]string{
		"key": "none", "header:trace": "new", "header:span": "none", "json:id": "ab", "json:$.n": "12345678901234567890", "json:gone": "none",
		"json:items.0.sku": `{"x":1}`, "json:items.1": "none", "json:id.more": "none", "{topic}/{partition}@{offset}": "orders/3@17",
	} {
		s, err := Parse(text)
		id, ok := s.ID(r, Position{"orders", 3, 17})
		if !ok {
			id = []byte("none")
		}
		if err != nil || string(id) != want {
			t.Errorf("%s: %s, %v; want %s", text, id, err, want)
		}
	}
}
