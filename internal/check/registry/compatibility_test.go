package registry

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
)

func send[T any](r *Registry, method, path string, body T) (status int, response string) {
	text, _ := json.Marshal(body) // the tests' bodies are valid
	w := httptest.NewRecorder()
	r.routes().ServeHTTP(w, httptest.NewRequest(method, path, bytes.NewReader(text)))
	return w.Code, w.Body.String()
}

func avroOf(fields string) sr.Schema {
	return sr.Schema{Schema: `{"type": "record", "name": "Order", "fields": [` + fields + `]}`}
}

func protoOf(fields string) sr.Schema {
	return sr.Schema{Type: sr.TypeProtobuf, Schema: `syntax = "proto2"; message Order { ` + fields + ` }`}
}

func jsonOf(text string) sr.Schema { return sr.Schema{Type: sr.TypeJSON, Schema: text} }

const (
	idLong   = `{"name": "id", "type": "long"}`
	idInt    = `{"name": "id", "type": "int"}`
	idString = `{"name": "id", "type": "string"}`
	versions = "/subjects/orders/versions"
)

// Goal: a schema is stored only if it parses. A default of the wrong type is no reason to refuse it.
func TestSchemasAreParsed(t *testing.T) {
	for _, c := range []struct {
		schema sr.Schema
		want   int
	}{
		{sr.Schema{Schema: `{"type": "struct"}`}, 422},
		{avroOf(`{"name": "buyer", "type": "Buyer"}`), 422},
		{protoOf("optional int33 id = 1;"), 422},
		{jsonOf(`{"properties": {"id": {"type": "long"}}}`), 422},
		{jsonOf(`{"required": "id"}`), 422},
		{avroOf(`{"name": "id", "type": "string", "default": null}`), 200},
		{jsonOf(`{"items": [{"type": "string"}], "connect.index": 1}`), 200},
	} {
		r := New()
		status, response := send(r, http.MethodPost, versions, c.schema)
		if stored := r.store.SubjectExists("orders"); status != c.want || stored != (c.want == 200) {
			t.Errorf("%s: %d %s", c.schema.Schema, status, response)
		}
	}
}

// Goal: BACKWARD, the default, allows the changes that the three formats' rules allow, and the test of compatibility agrees.
func TestBackwardChanges(t *testing.T) {
	const closed, id = `"additionalProperties": false, `, `"properties": {"id": {"type": "integer"}}`
	for _, c := range []struct {
		earlier, later sr.Schema
		want           int
	}{
		{avroOf(idLong), avroOf(idString), 409},
		{avroOf(idInt), avroOf(idLong), 200},
		{avroOf(""), avroOf(idLong), 409},
		{avroOf(""), avroOf(`{"name": "id", "type": "long", "default": 0}`), 200},
		{avroOf(""), protoOf(""), 409},
		{protoOf(""), jsonOf("{}"), 409},
		{jsonOf("{}"), avroOf(""), 409},

		{protoOf("optional int32 a = 1; optional Order next = 2;"), protoOf("optional bool b = 1; optional Order next = 2;"), 200},
		{protoOf("optional int32 a = 1;"), protoOf("optional sint32 a = 1;"), 409},
		{protoOf("optional fixed32 a = 1;"), protoOf("optional sfixed32 a = 1;"), 200},
		{protoOf("optional string a = 1;"), protoOf("repeated bytes a = 1;"), 200},
		{protoOf("optional int32 a = 1;"), protoOf("repeated int32 a = 1;"), 409},
		{protoOf("optional int32 a = 1;"), protoOf("optional string b = 2;"), 200},
		{protoOf("required int32 a = 1;"), protoOf(""), 409},
		{protoOf(""), protoOf("required int32 a = 1;"), 409},
		{protoOf("message Item {}"), protoOf(""), 409},
		{protoOf("map<string, int32> a = 1;"), protoOf("map<string, int64> b = 1;"), 200},
		{protoOf("map<string, int32> a = 1;"), protoOf("map<string, string> a = 1;"), 409},
		{protoOf("optional int32 a = 1;"), protoOf("oneof c { int32 a = 1; int32 b = 2; }"), 200},
		{protoOf("oneof c { int32 a = 1; int32 b = 2; }"), protoOf("oneof c { int32 a = 1; int32 b = 2; int32 d = 3; }"), 200},
		{protoOf("optional int32 a = 1; optional int32 b = 2;"), protoOf("oneof c { int32 a = 1; int32 b = 2; }"), 409},
		{protoOf("oneof c { int32 a = 1; int32 b = 2; }"), protoOf("oneof c { int32 a = 1; }"), 409},
		{protoOf(""), sr.Schema{Type: sr.TypeProtobuf, Schema: `syntax = "proto2"; package shop; message Order {}`}, 409},

		{jsonOf(`{"type": "integer"}`), jsonOf(`{"type": ["number", "null"]}`), 200},
		{jsonOf(`{"type": "number"}`), jsonOf(`{"type": "integer"}`), 409},
		{jsonOf(`{"type": "object"}`), jsonOf(`{` + id + `}`), 409},
		{jsonOf(`{` + id + `}`), jsonOf(`{"properties": {}}`), 200},
		{jsonOf(`{` + closed + `"type": "object"}`), jsonOf(`{` + closed + id + `}`), 200},
		{jsonOf(`{` + closed + id + `}`), jsonOf(`{` + closed + `"properties": {}}`), 409},
		{jsonOf(`{` + id + `}`), jsonOf(`{` + closed + id + `}`), 409},
		{jsonOf(`{` + id + `}`), jsonOf(`{"required": ["id"], ` + id + `}`), 409},
		{jsonOf(`{` + id + `}`), jsonOf(`{"required": ["id"], "properties": {"id": {"default": 0}}}`), 200},
		{jsonOf(`{"enum": [1]}`), jsonOf(`{"enum": [2, 1]}`), 200},
		{jsonOf(`{"enum": [1, 2]}`), jsonOf(`{"enum": [1]}`), 409},
		{jsonOf(`{"minimum": 1, "maxLength": 5}`), jsonOf(`{"minimum": 0, "maxLength": 6}`), 200},
		{jsonOf(`{"minimum": 1}`), jsonOf(`{"minimum": 2}`), 409},
		{jsonOf(`{"items": {"maxLength": 5}}`), jsonOf(`{"items": {"maxLength": 4}}`), 409},
		{jsonOf(`{"type": "string"}`), jsonOf(`{"oneOf": [{"type": "null"}, {"type": "string"}]}`), 200},
		{jsonOf(`{"anyOf": [{"type": "null"}, {"type": "string"}]}`), jsonOf(`{"type": "string"}`), 409},
		{jsonOf(`{"pattern": "a"}`), jsonOf(`{"pattern": "b"}`), 501},
	} {
		r := New()
		send(r, http.MethodPost, versions, c.earlier)
		_, test := send(r, http.MethodPost, "/compatibility"+versions+"/latest", c.later)
		status, response := send(r, http.MethodPost, versions, c.later)
		if status != c.want || strings.Contains(test, `"is_compatible":true`) != (c.want == 200) {
			t.Errorf("%s to %s: %d %s, and the test says %s", c.earlier.Schema, c.later.Schema, status, response, test)
		}
	}
}

// Goal: the subject's level decides the direction and the versions, also in a context, and a known schema keeps its id.
func TestCompatibilityLevels(t *testing.T) {
	for _, c := range []struct {
		level  string
		fields []string
		want   int // of the last
	}{
		{"NONE", []string{idLong, idString}, 200},
		{"FORWARD", []string{idLong, idInt}, 200},
		{"FORWARD", []string{idInt, idLong}, 409},
		{"FULL", []string{idLong, idInt}, 409},
		{"FULL", []string{idInt, idLong}, 409},
		{"BACKWARD", []string{idInt, idLong, idInt}, 200},
		{"BACKWARD", []string{idLong, "", `{"name": "id", "type": "string", "default": ""}`}, 200},
		{"BACKWARD_TRANSITIVE", []string{idLong, "", `{"name": "id", "type": "string", "default": ""}`}, 409},
	} {
		for _, prefix := range []string{"", "/contexts/.test"} {
			r, status := New(), 0
			send(r, http.MethodPut, prefix+"/config/orders", map[string]string{"compatibility": c.level})
			for _, fields := range c.fields {
				status, _ = send(r, http.MethodPost, prefix+versions, avroOf(fields))
			}
			if status != c.want {
				t.Errorf("%s %s %q: %d", prefix, c.level, c.fields, status)
			}
		}
	}
	if status, _ := send(New(), http.MethodPost, "/compatibility"+versions+"/3", avroOf("")); status != http.StatusNotFound {
		t.Errorf("a version that does not exist: %d", status)
	}
}

// Goal: a JSON Schema is incompatible if the schema behind an unchanged $ref is.
func TestChangeOfAReferencedJSONSchema(t *testing.T) {
	for later, want := range map[string]int{`{"type": "number"}`: 200, `{"type": "string"}`: 409} {
		r := New()
		register := func(subject, id string) (status int, response string) {
			send(r, http.MethodPost, "/subjects/"+subject+"/versions", jsonOf(id))
			order := jsonOf(`{"title": "` + subject + `", "properties": {"id": {"$ref": "id.json"}}}`)
			order.References = []sr.SchemaReference{{Name: "id.json", Subject: subject, Version: 1}}
			return send(r, http.MethodPost, versions, order)
		}
		register("earlier-id", `{"type": "integer"}`)
		if status, response := register("later-id", later); status != want {
			t.Errorf("%s: %d %s", later, status, response)
		}
	}
}
