package registry

import (
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/windtunnel/windtunnel/internal/kafka/confluent"
)

// Goal: a Protobuf field keeps the spelling of its .proto file, by which the user's selectors find it.
func TestProtobufFieldsKeepTheirNames(t *testing.T) {
	const schema = `syntax = "proto3"; message Order { int32 order_id = 1; }`
	r := New()
	if _, err := r.Register("orders", File{Name: "order.proto", Text: schema}); err != nil {
		t.Fatal(err)
	}
	if got := compact(r.Decode([]byte("\x00\x00\x00\x00\x01\x00\x08\x07"))); got != `{"order_id":7}` {
		t.Errorf("%q", got)
	}
}

// Goal: a schema gets each of its references once, also one that two of them share.
func TestSharedReference(t *testing.T) {
	r := New()
	register := func(name, fields string, references ...string) (id int, schema sr.Schema) {
		schema.Schema = `{"type": "record", "name": "` + name + `", "fields": [` + fields + `]}`
		for _, other := range references {
			schema.References = append(schema.References, sr.SchemaReference{Name: other, Subject: other, Version: 1})
		}
		id, _, err := r.store.RegisterSchema(name, schema)
		if err != nil {
			t.Fatal(err)
		}
		return id, schema
	}
	register("Id", `{"name": "n", "type": "long"}`)
	register("Buyer", `{"name": "id", "type": "Id"}`, "Id")
	register("Item", `{"name": "id", "type": "Id"}`, "Id")
	id, schema := register("Order", `{"name": "buyer", "type": "Buyer"}, {"name": "item", "type": "Item"}`, "Buyer", "Item")
	if imports := r.importsOf(schema, nil); len(imports) != 3 {
		t.Errorf("want Id, Buyer and Item, got %+v", imports)
	}
	if got := compact(r.Decode(confluent.Frame(uint32(id), []byte("\x02\x04")))); got != `{"buyer":{"id":{"n":1}},"item":{"id":{"n":2}}}` {
		t.Errorf("%q", got)
	}
}
