package registry

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
)

// Goal: a lookup finds another spelling of a schema, and no other schema.
func TestSpellings(t *testing.T) {
	named := func(name, field string) sr.Schema {
		return sr.Schema{Schema: `{"type": "record", ` + name + `, "fields": [` + field + `]}`}
	}
	optional := func(branch string) string { return `{"name": "id", "type": ["null", ` + branch + `]}` }
	const full, short = `"name": "shop.Order"`, `"namespace": "shop", "name": "Order"`
	for _, c := range []struct {
		stored, asked sr.Schema
		want          int
	}{
		{protoOf("/* why */ optional int32 a = 1;"), protoOf("optional  int32 a=1;"), 200},
		{protoOf("optional int32 a = 1;"), protoOf("optional int32 b = 1;"), 404},
		{named(short, idLong), named(full, `{"type": {"type": "long"}, "name": "id"}`), 200},
		{named(short, idLong), named(full, `{"name": "id", "type": "long", "default": 0}`), 404},
		{named(short, idLong), avroOf(idLong), 404},
		{named(short, optional(`"long"`)), named(full, optional(`{"type": "long", "logicalType": "timestamp-millis"}`)), 404},
		{jsonOf(`{"type": "string"}`), jsonOf(`{ "type":"string" }`), 200},
		{jsonOf(`{"type": "string"}`), jsonOf(`{"type": "string", "title": "a"}`), 404},
	} {
		r := New()
		_, first := send(r, http.MethodPost, versions, c.stored)
		if status, response := send(r, http.MethodPost, "/subjects/orders", c.asked); status != c.want {
			t.Errorf("%s: %d %s", c.asked.Schema, status, response)
		}
		if _, second := send(r, http.MethodPost, versions, c.asked); (second == first) != (c.want == 200) {
			t.Errorf("%s was registered as %s", first, second)
		}
	}
}

// Goal: a registration returns the GUID by which a header names the schema, and the registry lists its types.
func TestGUID(t *testing.T) {
	r := New()
	_, response := send(r, http.MethodPost, versions, avroOf(idLong))
	var stored struct{ GUID string }
	if err := json.Unmarshal([]byte(response), &stored); err != nil {
		t.Fatal(err)
	}
	framed, err := hex.DecodeString("01" + strings.ReplaceAll(stored.GUID, "-", "") + "0e")
	if got := r.Decode(framed); err != nil || compact(got) != `{"id":7}` {
		t.Errorf("%q from %s: %v", got, response, err)
	}
	otherMagic, unknownGUID := append([]byte{2}, framed[1:]...), append([]byte{1}, make([]byte, 17)...)
	for _, data := range [][]byte{otherMagic, unknownGUID} {
		if got := r.Decode(data); !bytes.Equal(got, data) {
			t.Errorf("%x is decoded as %q", data, got)
		}
	}
	if status, response := send(r, http.MethodGet, "/schemas/types", ""); status != 200 || !strings.Contains(response, "PROTOBUF") {
		t.Error(status, response)
	}
}
