package registry

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"

	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"

	"github.com/windtunnel/windtunnel/internal/kafka/confluent"
)

// Confluent's registry knows a schema by its parsed form, and the store by its text. So a request gets the text of an equal version.

// canonical ignores comments, spacing and the name of the file.
func (c protobufCodec) canonical() string {
	file := protodesc.ToFileDescriptorProto(c.File)
	file.Name, file.SourceCodeInfo = nil, nil
	text, _ := proto.MarshalOptions{Deterministic: true}.Marshal(file) // it has been compiled
	return string(text)
}

// canonical ignores how a name is spelled. Unlike Avro's own canonical form, it keeps defaults, docs and logical types.
func (c avroCodec) canonical() string {
	return string(c.Schema.Canonical()) + annotationsOf(c.Schema.Root())
}

func annotationsOf(n *avro.SchemaNode) string {
	if n == nil {
		return ""
	}
	text := fmt.Sprintln(n.Doc, n.LogicalType, n.Precision, n.Scale, n.Aliases, n.EnumDefault, n.Props)
	for _, f := range n.Fields {
		text += fmt.Sprintln(f.Doc, f.HasDefault, f.Default, f.Aliases, f.Order, f.Props) + annotationsOf(&f.Type)
	}
	for _, branch := range n.Branches {
		text += annotationsOf(&branch)
	}
	return text + annotationsOf(n.Items) + annotationsOf(n.Values)
}

// canonical ignores spacing.
func (c jsonCodec) canonical() string {
	var text bytes.Buffer
	_ = json.Compact(&text, []byte(c.text)) // it has been parsed
	return text.String()
}

// respell gives a request the text of the subject's version that is the same schema, if there is one.
func (r *Registry) respell(c *candidate, schema sr.Schema) {
	numbers, _ := fetch[[]int](r, subjectPath(c.subject)+"/versions") // a new subject has none
	for _, number := range numbers {
		known, _ := r.version(c.subject, fmt.Sprint(number))
		other, err := r.compileIn(c.subject, known.Schema)
		if err != nil || !slices.Equal(known.References, schema.References) || other.canonical() != c.codec.canonical() {
			continue
		}
		var fields map[string]json.RawMessage
		_ = json.Unmarshal(c.request, &fields) // it has been parsed, and so these values are valid
		fields["schema"], _ = json.Marshal(known.Schema.Schema)
		c.request, _ = json.Marshal(fields)
		return
	}
}

func (r *Registry) lookUp(w http.ResponseWriter, req *http.Request) {
	if r.readCandidate(w, req) != nil {
		r.serve(w, req)
	}
}

// find returns the subject's version that a candidate is.
func (r *Registry) find(c *candidate) (known sr.SubjectSchema, isFound bool) {
	response := r.call(httptest.NewRequest(http.MethodPost, subjectPath(c.subject), bytes.NewReader(c.request)))
	err := json.Unmarshal(response.Body.Bytes(), &known)
	return known, err == nil && known.Subject == c.subject
}

// storeCandidate responds with the whole version, because a serializer that writes headers needs its GUID.
func (r *Registry) storeCandidate(w http.ResponseWriter, req *http.Request, c *candidate) {
	response := r.call(req)
	if stored, isFound := r.find(c); isFound && response.Code == http.StatusOK {
		respond(w, http.StatusOK, stored)
	} else {
		respond(w, response.Code, json.RawMessage(response.Body.Bytes()))
	}
}

// withID turns the framing with a GUID, which headers have, into the framing with an id. It returns any other data as it is.
func (r *Registry) withID(data []byte) []byte {
	const magic, framingBytes = 1, 17
	if len(data) < framingBytes || data[0] != magic {
		return data
	}
	path := fmt.Sprintf("/schemas/guids/%x-%x-%x-%x-%x/ids", data[1:5], data[5:7], data[7:9], data[9:11], data[11:framingBytes])
	if ids, _ := fetch[[]struct{ ID uint32 }](r, path); len(ids) > 0 {
		return confluent.Frame(ids[0].ID, data[framingBytes:])
	}
	return data
}
