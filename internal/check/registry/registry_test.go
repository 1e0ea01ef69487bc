package registry

import (
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
)

const (
	avroOrder = `{"type": "record", "name": "Order", "fields": [
		{"name": "id", "type": "long"}, {"name": "note", "type": ["null", "string"]}]}`
	protoOrder = `syntax = "proto3"; message Other {} message Order { int32 id = 1; string note = 2; }`
	order      = `{"id":150,"note":"a"}`
)

func compact(text []byte) string { return strings.Join(strings.Fields(string(text)), "") }

// Goal: values have the bytes that the specifications of Avro, Protobuf and Confluent's framing demand, and are read back.
func TestFraming(t *testing.T) {
	for file, payload := range map[File]string{
		{Name: "order.avsc", Text: avroOrder}:                     "\xac\x02\x02\x02a",
		{Name: "avro.json", Text: avroOrder}:                      "\xac\x02\x02\x02a",
		{Name: "order.proto", Text: protoOrder, Message: "Order"}: "\x02\x02\x08\x96\x01\x12\x01a",
		{Name: "order.json", Text: `{"type": "object"}`}:          order,
	} {
		r := New()
		encode, err := r.Register("orders", file)
		if err != nil {
			t.Fatal(err)
		}
		value, err := encode([]byte(order))
		if err != nil || string(value) != "\x00\x00\x00\x00\x01"+payload || compact(r.Decode(value)) != order {
			t.Errorf("%s: %q, %v, read back as %s", file.Name, value, err, r.Decode(value))
		}
		if _, err := encode([]byte("{")); err == nil {
			t.Errorf("%s: malformed JSON was encoded", file.Name)
		}
		for _, other := range []string{"", "text", "\x00\x00\x00\x00\x00\x00\x00\x07", "\x00\x00\x00\x00\x09{}"} {
			if got := r.Decode([]byte(other)); string(got) != other {
				t.Errorf("%s: %q became %q", file.Name, other, got)
			}
		}
	}
}

// Goal: a client's own schemas are understood, also with references and as descriptors.
func TestClientsSchemas(t *testing.T) {
	r := New()
	defer r.Close()
	url, urlErr := r.URL()
	cl, err := sr.NewClient(sr.URLs(url))
	if err := errors.Join(urlErr, err); err != nil {
		t.Fatal(err)
	}
	register := func(subject string, schema sr.Schema) []byte {
		created, err := cl.CreateSchema(t.Context(), subject, schema)
		if err != nil {
			t.Fatal(err)
		}
		return []byte{0, 0, 0, 0, byte(created.ID)}
	}
	register("text", sr.Schema{Schema: protoOrder, Type: sr.TypeProtobuf})
	descriptor, err := cl.SchemaByID(sr.WithParams(t.Context(), sr.Format("serialized")), 1)
	if err != nil || strings.Contains(descriptor.Schema, " ") {
		t.Fatal(descriptor, err)
	}
	if got := r.Decode(append(register("descriptor", descriptor), "\x02\x02\x08\x96\x01\x12\x01a"...)); compact(got) != order {
		t.Errorf("%q", got)
	}
	register("order", sr.Schema{Schema: avroOrder})
	list := sr.Schema{Schema: `{"type": "array", "items": "Order"}`}
	list.References = []sr.SchemaReference{{Name: "Order", Subject: "order", Version: 1}}
	if got := r.Decode(append(register("list", list), "\x02\xac\x02\x02\x02a\x00"...)); compact(got) != "["+order+"]" {
		t.Errorf("%q", got)
	}
}

// Goal: a value whose whole Avro schema is "bytes" has no length, as with Confluent's serializers.
func TestAvroBytesAreRaw(t *testing.T) {
	r := New()
	encode, err := r.Register("blobs", File{Name: "blob.avsc", Text: `"bytes"`})
	if err != nil {
		t.Fatal(err)
	}
	const want = "\x00\x00\x00\x00\x01abc"
	if value, err := encode([]byte(`"abc"`)); err != nil || string(value) != want {
		t.Errorf("%q, %v", value, err)
	}
	if got := r.Decode([]byte(want)); string(got) != "abc" {
		t.Errorf("read back as %q", got)
	}
}

// Goal: a schema imports Google's and Confluent's types without a reference, as a file and as a descriptor.
func TestKnownImports(t *testing.T) {
	const schema = `syntax = "proto3"; import "google/type/date.proto"; import "confluent/meta.proto";
		message Order { int64 id = 1 [(confluent.field_meta).doc = "unique"]; google.type.Date due = 2; }`
	const record = `{"id":"7","due":{"year":0,"month":0,"day":5}}`
	r := New()
	defer r.Close()
	encode, err := r.Register("orders", File{Name: "order.proto", Text: schema})
	if err != nil {
		t.Fatal(err)
	}
	value, err := encode([]byte(record))
	if err != nil || string(value) != "\x00\x00\x00\x00\x01\x00\x08\x07\x12\x02\x18\x05" {
		t.Fatalf("%q, %v", value, err)
	}
	url, urlErr := r.URL()
	cl, err := sr.NewClient(sr.URLs(url))
	if err := errors.Join(urlErr, err); err != nil {
		t.Fatal(err)
	}
	descriptor, err := cl.SchemaByID(sr.WithParams(t.Context(), sr.Format("serialized")), 1)
	if err != nil || strings.Contains(descriptor.Schema, " ") {
		t.Fatal(descriptor, err)
	}
	created, err := cl.CreateSchema(t.Context(), "descriptor", descriptor)
	if err != nil {
		t.Fatal(err)
	}
	for _, id := range []int{1, created.ID} {
		value[4] = byte(id)
		if got := r.Decode(value); compact(got) != record {
			t.Errorf("with schema %d: %q", id, got)
		}
	}
}
