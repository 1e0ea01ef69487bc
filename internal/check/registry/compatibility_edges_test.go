package registry

import (
	"net/http"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
)

// Goal: unions, tuples, required fields and message types follow their formats' rules, and an undecided change never counts as either.
func TestBackwardChangesOfCompoundTypes(t *testing.T) {
	const (
		text, number = `{"type": "string"}`, `{"type": "number"}`
		boundedUnion = `"maxLength": 5, "anyOf": [` + text + `]`
		messages     = "message A {} message B {} "
	)
	for _, c := range []struct {
		earlier, later sr.Schema
		want           int
	}{
		{jsonOf(text), jsonOf(number), 409},
		{jsonOf(`{"type": "integer"}`), jsonOf(text), 409},
		{jsonOf(text), jsonOf(`{"enum": ["a"]}`), 409},
		{jsonOf(text), jsonOf(`{"additionalProperties": true}`), 200},
		{jsonOf(`{"anyOf": [` + text + `]}`), jsonOf(`{"anyOf": [` + number + `]}`), 409},
		{jsonOf(text), jsonOf(`{` + boundedUnion + `}`), 501},
		{jsonOf(`{` + boundedUnion + `}`), jsonOf(number), 501},
		{jsonOf(`{` + boundedUnion + `}`), jsonOf(`{"title": "Name", ` + boundedUnion + `}`), 200},
		{jsonOf(`{"type": "array", "maxItems": 2, "items": ` + text + `}`), jsonOf(`{"type": "array"}`), 200},
		{jsonOf(`{"items": [` + text + `]}`), jsonOf(`{"items": [` + number + `]}`), 501},
		{jsonOf(`{"minimum": 1, "maximum": 2}`), jsonOf(`{"minimum": 1.0, "maximum": 2.0}`), 200},
		{jsonOf(`{"minimum": 1, "exclusiveMinimum": true}`), jsonOf(`{"minimum": 0, "exclusiveMinimum": true}`), 200},
		{jsonOf(`{"required": ["a", "b"]}`), jsonOf(`{"required": ["a"]}`), 200},

		{protoOf("required int32 a = 1;"), protoOf("required int64 a = 1;"), 200},
		{protoOf("map<string, int32> a = 1;"), protoOf("optional int32 a = 1;"), 409},
		{protoOf("optional int32 a = 1;"), protoOf("map<string, int32> a = 1;"), 409},
		{protoOf(messages + "optional A a = 1;"), protoOf(messages + "optional B a = 1;"), 409},
		{protoOf(messages + "optional A a = 1;"), protoOf(messages + "repeated A a = 1;"), 200},
		{protoOf("oneof c { int32 a = 1; } oneof d { int32 b = 2; }"), protoOf("oneof c { int32 a = 1; int32 b = 2; }"), 409},
		{protoOf("oneof c { int32 a = 1; int32 b = 2; }"), protoOf("oneof c { int32 b = 2; }"), 409},
		{proto3Of("optional int32 a = 1;"), proto3Of("optional int32 a = 2;"), 200},
	} {
		r := New()
		send(r, http.MethodPost, versions, c.earlier)
		wantOfTest := map[int]int{200: 200, 409: 200, 501: 501}[c.want]
		for _, version := range []string{"", "/1"} {
			status, response := send(r, http.MethodPost, "/compatibility"+versions+version, c.later)
			if status != wantOfTest || strings.Contains(response, `"is_compatible":true`) != (c.want == 200) {
				t.Errorf("%s to %s: the test says %d %s", c.earlier.Schema, c.later.Schema, status, response)
			}
		}
		if status, response := send(r, http.MethodPost, versions, c.later); status != c.want {
			t.Errorf("%s to %s: %d %s", c.earlier.Schema, c.later.Schema, status, response)
		}
	}
}

func proto3Of(fields string) sr.Schema {
	return sr.Schema{Type: sr.TypeProtobuf, Schema: `syntax = "proto3"; message Order { ` + fields + ` }`}
}

// Goal: any valid schema is compatible with a new subject, and a schema finds its references in its own context.
func TestFirstSchemaOfASubject(t *testing.T) {
	r := New()
	send(r, http.MethodPost, "/contexts/.test/subjects/buyer/versions", sr.Schema{Schema: `{"type": "record", "name": "Buyer", "fields": []}`})
	for subject, want := range map[string]int{"buyer": 200, ":.test:buyer": 200, "seller": 422} {
		schema := avroOf(`{"name": "buyer", "type": "Buyer"}`)
		schema.References = []sr.SchemaReference{{Name: "Buyer", Subject: subject, Version: 1}}
		if status, response := send(r, http.MethodPost, "/contexts/.test/compatibility"+versions+"/latest", schema); status != want {
			t.Errorf("%s: %d %s", subject, status, response)
		}
	}
}
