package serde

import (
	"encoding/hex"
	"encoding/json"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/kafka/confluent"
)

// Goal: values get the bytes that Avro's specification gives them, and bad values and bytes get errors.

type object = map[string]any

const (
	twoRecords = `[{"type":"record","name":"A","fields":[{"name":"x","type":"int","default":0}]},
		{"type":"record","name":"n.B","fields":[{"name":"y","type":"int"}]}]`
	chain    = `{"type":"record","name":"Link","fields":[{"name":"next","type":["null","Link"]}]}`
	defaults = `{"type":"record","name":"D","fields":[{"name":"a","type":"int","default":1},{"name":"b","type":"float","default":0.5},
		{"name":"c","type":{"type":"fixed","name":"F","size":1},"default":"\u00ff"},
		{"name":"d","type":{"type":"array","items":["null","int"]},"default":[null]}]}`
	twice = `{"type":"record","name":"a.Pair","fields":[{"name":"x","type":{"type":"enum","name":"E","symbols":["P","Q"]}},
		{"name":"y","type":["null","E"]},{"name":"z","type":{"type":"map","values":"a.E"}}]}`
	decimal = `{"type":"bytes","logicalType":"decimal","precision":5,"scale":2}`
	date    = `["null",{"type":"int","logicalType":"date"}]`
)

var avroCases = []struct {
	schema  string
	value   any
	encoded string // in hex
	decoded string // in JSON
}{
	{`"long"`, int64(-64), "7f", "-64"},
	{`"long"`, big.NewInt(64), "8001", "64"},
	{`"string"`, "foo", "06666f6f", `"foo"`},
	{`"double"`, int64(1), "000000000000f03f", "1"},
	{`["null","bytes"]`, []any{int64(1), int64(2)}, "02040102", `"AQI="`},
	{`{"type":"array","items":"long"}`, []any{int64(3), int64(27)}, "04063600", "[3,27]"},
	{`{"type":"map","values":["null","int"]}`, object{"b": nil, "a": int64(1)}, "040261020202620000", `{"a":1,"b":null}`},
	{`["null","string"]`, "a", "020261", `"a"`},
	{`["null","string"]`, object{"string": "a"}, "020261", `"a"`},
	{`["bytes","string"]`, "a", "020261", `"a"`},
	{`["double","int","long"]`, int64(1), "0202", "1"},
	{`["int","long"]`, int64(1 << 31), "028080808010", "2147483648"},
	{`["null",{"type":"map","values":"int"}]`, object{"map": int64(1)}, "0202066d61700200", `{"map":1}`},
	{twoRecords, object{"y": int64(1)}, "0202", `{"y":1}`},
	{twoRecords, object{"n.B": object{"y": int64(1)}}, "0202", `{"y":1}`},
	{chain, object{"next": object{"next": nil}}, "0200", `{"next":{"next":null}}`},
	{defaults, object{}, "020000003fff020000", `{"a":1,"b":0.5,"c":"/w==","d":[null]}`},
	{decimal, "-1.28", "0280", `"-1.28"`},
	{decimal, 1.28, "040080", `"1.28"`},
	{`{"type":"fixed","name":"M","size":3,"logicalType":"decimal","precision":5,"scale":0}`, int64(-1), "ffffff", `"-1"`},
	{twice, object{"x": "Q", "y": object{"a.E": "P"}, "z": object{"k": "Q"}}, "02020002026b0200", `{"x":"Q","y":"P","z":{"k":"Q"}}`},
	{`"boolean"`, true, "01", "true"},
	{`{"type":"int","logicalType":"time-millis"}`, int64(1), "02", "1"},
	{`{"type":"fixed","name":"T","size":12,"logicalType":"duration"}`, make([]byte, 12), strings.Repeat("00", 12), `"AAAAAAAAAAAAAAAA"`},
	{`["null",` + decimal + `]`, "0.01", "020201", `"0.01"`},
	{date, "1970-01-03", "0204", "2"},
	{date, object{"int.date": int64(2)}, "0204", "2"},
	{`{"type":"long","logicalType":"timestamp-micros"}`, time.UnixMilli(1), "d00f", "1000"},
}

func newAvro(t testing.TB, schema string) Codec {
	t.Helper()
	codec, err := NewAvro(schema, nil)
	if err != nil {
		t.Fatal(err)
	}
	return codec
}

func TestAvro(t *testing.T) {
	for _, c := range avroCases {
		codec := newAvro(t, c.schema)
		encoded, err := codec.Encode(c.value)
		if err != nil || hex.EncodeToString(encoded) != c.encoded {
			t.Errorf("%s: %v is %x (%v), want %s", c.schema, c.value, encoded, err, c.encoded)
			continue
		}
		value, err := codec.Decode(encoded)
		if text, _ := json.Marshal(value); err != nil || string(text) != c.decoded {
			t.Errorf("%s: %x is %s (%v), want %s", c.schema, encoded, text, err, c.decoded)
		}
		if value, err := codec.Decode(encoded[:len(encoded)-1]); err == nil {
			t.Errorf("%s: %x without its last byte is %v, want an error", c.schema, encoded, value)
		}
	}
}

func TestAvroRefuses(t *testing.T) {
	cycle := object{}
	cycle["next"] = cycle
	for _, c := range []struct {
		schema string
		value  any
		want   string
	}{
		{`"int"`, 1.5, "1.5 does not fit the type int"},
		{`"int"`, int64(1 << 31), "does not fit the type int"},
		{`"long"`, "2020-01-01", "does not fit the type long"},
		{`{"type":"array","items":"string"}`, []any{"a", nil}, "[1]: null does not fit the type string"},
		{`{"type":"fixed","name":"F","size":2}`, []byte{1}, "does not fit the type F"},
		{decimal, "1.234", "does not fit the type bytes.decimal"},
		{decimal, "1000", "does not fit the type bytes.decimal"},
		{chain, object{}, "the field next is missing"},
		{chain, cycle, "nested more than"},
	} {
		if _, err := newAvro(t, c.schema).Encode(c.value); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.schema, err, c.want)
		}
	}
}

// Goal: a schema can use the types of its references, also those that a reference takes from another.
func TestAvroReferences(t *testing.T) {
	codec, err := NewAvro(`{"type":"array","items":["null","shop.Item"]}`, []confluent.Reference{
		{Name: "Price", Text: `{"type":"fixed","name":"shop.Price","size":2,"logicalType":"decimal","precision":4,"scale":2}`},
		{Name: "Item", Text: `{"type":"record","name":"Item","namespace":"shop","fields":[{"name":"price","type":"Price"},
			{"name":"at","type":{"type":"long","logicalType":"timestamp-millis"},"default":1}]}`},
	})
	if err != nil {
		t.Fatal(err)
	}
	roundTrip(t, codec, []any{object{"price": "2.56"}}, "020201000200", `[{"at":1,"price":"2.56"}]`)
}

// A schema cannot make the load generator read its own files.
func TestJSONSchemaLoadsNothing(t *testing.T) {
	_, err := NewJSON(`{"$ref": "file://`+t.TempDir()+`/other.json"}`, nil)
	if err == nil || !strings.Contains(err.Error(), "not among the schema's references") {
		t.Errorf("got %v", err)
	}
}

// Whatever a topic holds, decoding it does not panic.
func FuzzDecode(f *testing.F) {
	protobuf, err := NewProtobuf(`syntax = "proto3"; message A { message B { string s = 1; } }`, nil, Protobuf{})
	if err != nil {
		f.Fatal(err)
	}
	codecs := []Codec{protobuf}
	for _, c := range avroCases {
		codecs = append(codecs, newAvro(f, c.schema))
		encoded, _ := hex.DecodeString(c.encoded)
		f.Add(encoded)
	}
	f.Fuzz(func(_ *testing.T, payload []byte) {
		for _, codec := range codecs {
			_, _ = codec.Decode(payload)
		}
	})
}

func roundTrip(t *testing.T, codec Codec, value any, wantHex, wantJSON string) {
	t.Helper()
	encoded, err := codec.Encode(value)
	if err != nil || hex.EncodeToString(encoded) != wantHex {
		t.Fatalf("%v is %x (%v), want %s", value, encoded, err, wantHex)
	}
	decoded, err := codec.Decode(encoded)
	if text, _ := json.Marshal(decoded); err != nil || string(text) != wantJSON {
		t.Errorf("%x is %s (%v), want %s", encoded, text, err, wantJSON)
	}
}

// Goal: a value whose whole schema is "bytes" has no length, as with Confluent's serializers.
func TestAvroBytesAreRaw(t *testing.T) {
	roundTrip(t, newAvro(t, `"bytes"`), []byte{1, 2}, "0102", `"AQI="`)
	roundTrip(t, newAvro(t, `{"type":"bytes"}`), []byte{}, "", `""`)
}

// Goal: the files for which Confluent registers no reference need none.
func TestProtobufKnownTypes(t *testing.T) {
	text := `syntax = "proto3"; import "confluent/meta.proto"; import "confluent/type/decimal.proto"; import "google/type/date.proto";`
	codec, err := NewProtobuf(text+`message Sale {
		google.type.Date on = 1;
		confluent.type.Decimal price = 2 [(confluent.field_meta) = { params: [{ key: "scale", value: "2" }] }];
	}`, nil, Protobuf{})
	if err != nil {
		t.Fatal(err)
	}
	sale := object{"on": object{"day": 5}, "price": object{"scale": 2}}
	roundTrip(t, codec, sale, "000a02180512021802", `{"on":{"day":5},"price":{"scale":2}}`)
}
