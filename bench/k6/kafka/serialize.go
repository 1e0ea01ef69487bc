package kafka

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/grafana/sobek"
	"github.com/twmb/franz-go/pkg/sr"

	"github.com/windtunnel/windtunnel/bench/k6/internal/serde"
	"github.com/windtunnel/windtunnel/internal/kafka/confluent"
)

// The values of xk6-kafka's constants.
const (
	typeString   = "STRING"
	typeBytes    = "BYTES"
	typeJSON     = "JSON"
	typeAvro     = "AVRO"
	typeProtobuf = "PROTOBUF"

	topicNameStrategy       = "TopicNameStrategy"
	recordNameStrategy      = "RecordNameStrategy"
	topicRecordNameStrategy = "TopicRecordNameStrategy"
)

// container is the argument of serialize and deserialize.
type container struct {
	data   any
	kind   string
	raw    bool          // protobufFormat is "bytes"
	schema *sobek.Object // or nil
	id     uint32        // of the schema; 0 if it was not registered
}

// containerOf reads the argument field by field, since it runs for every key and value.
func containerOf(argument sobek.Value) (*container, error) {
	object, ok := argument.(*sobek.Object)
	if !ok {
		return nil, errors.New("it takes { data, schemaType } and optionally a schema")
	}
	for _, key := range object.Keys() {
		if !slices.Contains([]string{"data", "schemaType", "schema", "protobufFormat"}, key) {
			return nil, fmt.Errorf("unknown field %q", key)
		}
	}
	c := &container{data: export(object.Get("data")), kind: textField(object, "schemaType")}
	format := textField(object, "protobufFormat")
	if c.raw = format == "bytes"; !c.raw && format != "" && format != "object" {
		return nil, fmt.Errorf("protobufFormat %q is not one of object, bytes", format)
	}
	given := object.Get("schema")
	if c.schema, ok = given.(*sobek.Object); ok {
		id, _ := export(c.schema.Get("id")).(int64)
		c.id = uint32(id)
		c.kind = cmp.Or(c.kind, textField(c.schema, "schemaType"))
	} else if export(given) != nil {
		return nil, errors.New("schema must be an object: the result of createSchema or getSchema, or { schema: text }")
	}
	switch c.kind {
	case typeString, typeBytes:
		if c.schema != nil {
			return nil, fmt.Errorf("SCHEMA_TYPE_%s takes no schema", c.kind)
		}
	case typeJSON, typeAvro, typeProtobuf:
	default:
		return nil, fmt.Errorf("schemaType %q is not one of "+
			"SCHEMA_TYPE_STRING, SCHEMA_TYPE_BYTES, SCHEMA_TYPE_JSON, SCHEMA_TYPE_AVRO, SCHEMA_TYPE_PROTOBUF", c.kind)
	}
	return c, nil
}

func textField(object *sobek.Object, name string) string {
	text, _ := export(object.Get(name)).(string)
	return text
}

// Serialize returns the bytes of {data, schemaType, schema}. With a schema they begin with its id, in Confluent's wire format.
func (r *SchemaRegistry) Serialize(argument sobek.Value) (sobek.Value, error) {
	b, err := r.serialize(argument)
	if err != nil {
		return nil, fmt.Errorf("serialize: %w", err)
	}
	return r.i.byteArray(b), nil
}

func (r *SchemaRegistry) serialize(argument sobek.Value) ([]byte, error) {
	c, err := containerOf(argument)
	switch {
	case err != nil:
		return nil, err
	case c.kind == typeString:
		if text, ok := c.data.(string); ok {
			return append([]byte{}, text...), nil
		}
		return nil, fmt.Errorf("SCHEMA_TYPE_STRING takes a string, not %s", serde.Describe(c.data))
	case c.kind == typeBytes:
		if b, ok := serde.Bytes(c.data); ok {
			return append([]byte{}, b...), nil
		}
		return nil, fmt.Errorf("SCHEMA_TYPE_BYTES takes bytes or an array of numbers from 0 to 255, not %s", serde.Describe(c.data))
	case c.kind == typeJSON && c.schema == nil:
		return serde.JSON{}.Encode(c.data)
	}
	codec, err := r.givenCodec(c)
	if err != nil {
		return nil, err
	}
	payload, err := codec.Encode(c.data)
	return confluent.Frame(c.id, payload), err
}

// Deserialize is the reverse of Serialize. A null key or value stays null.
func (r *SchemaRegistry) Deserialize(argument sobek.Value) (sobek.Value, error) {
	value, err := r.deserialize(argument)
	if err != nil {
		return nil, fmt.Errorf("deserialize: %w", err)
	}
	return r.i.native(value), nil
}

func (r *SchemaRegistry) deserialize(argument sobek.Value) (any, error) {
	c, err := containerOf(argument)
	if err != nil || c.data == nil {
		return nil, err
	}
	data, ok := serde.Bytes(c.data)
	switch {
	case !ok:
		return nil, fmt.Errorf("data must be bytes, such as the key or value of a message, not %s", serde.Describe(c.data))
	case c.kind == typeString:
		return string(data), nil
	case c.kind == typeBytes:
		return append([]byte{}, data...), nil
	case c.kind == typeJSON && c.schema == nil:
		return serde.JSON{}.Decode(data)
	}
	id, payload, err := confluent.Unframe(data)
	if err != nil {
		return nil, err
	}
	var codec serde.Codec
	// Avro's bytes have a meaning only with the schema that wrote them.
	if otherWriter := c.kind == typeAvro && c.id != 0 && id != c.id; r.client != nil && id != 0 && (c.schema == nil || otherWriter) {
		codec, err = r.registeredCodec(c, id)
	} else {
		codec, err = r.givenCodec(c)
	}
	if err != nil {
		return nil, err
	}
	return codec.Decode(payload)
}

// codecKey identifies a parsed schema.
type codecKey struct {
	kind, text string
	imports    string // the references and dependencies of a schema without an id
	id         uint32
	protobuf   serde.Protobuf
}

// givenCodec returns the codec for the container's schema.
func (r *SchemaRegistry) givenCodec(c *container) (serde.Codec, error) {
	if c.schema == nil || textField(c.schema, "schema") == "" {
		return nil, fmt.Errorf("SCHEMA_TYPE_%s needs a schema: the result of createSchema or getSchema, or { schema: text }", c.kind)
	}
	key := codecKey{kind: c.kind, text: textField(c.schema, "schema"), id: c.id}
	key.protobuf = serde.Protobuf{MessageName: textField(c.schema, "messageName"), Raw: c.raw}
	if c.id == 0 {
		key.imports = fmt.Sprint(export(c.schema.Get("references")), export(c.schema.Get("dependencies")))
	}
	if codec, ok := r.codecs[key]; ok {
		return codec, nil
	}
	var s schema
	if err := decode([]sobek.Value{c.schema}, "schema", &s); err != nil {
		return nil, err
	}
	return r.parse(key, &s)
}

// registeredCodec returns the codec for the schema with an id.
func (r *SchemaRegistry) registeredCodec(c *container, id uint32) (serde.Codec, error) {
	key := codecKey{kind: c.kind, id: id, protobuf: serde.Protobuf{Raw: c.raw}}
	if codec, ok := r.codecs[key]; ok {
		return codec, nil
	}
	found, err := r.client.SchemaByID(r.i.vu.Context(), int(id))
	if err != nil {
		return nil, fmt.Errorf("get schema %d, which wrote the data: %w", id, err)
	}
	var s schema
	s.adopt(sr.SubjectSchema{Schema: found})
	return r.parse(key, &s)
}

func (r *SchemaRegistry) parse(key codecKey, s *schema) (codec serde.Codec, err error) {
	var references []confluent.Reference
	seen := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(s.Dependencies)) {
		references = append(references, confluent.Reference{Name: name, Text: s.Dependencies[name]})
		seen[name] = true
	}
	if references, err = r.resolve(references, s.References, seen); err != nil {
		return nil, err
	}
	switch key.kind {
	case typeAvro:
		codec, err = serde.NewAvro(s.Text, references)
	case typeJSON:
		codec, err = serde.NewJSON(s.Text, references)
	default:
		codec, err = serde.NewProtobuf(s.Text, references, key.protobuf)
	}
	if err == nil {
		remember(r.codecs, key, codec)
	}
	return codec, err
}

// native makes a value of real JavaScript objects and arrays. Go's maps would list their keys in a random order.
func (i *instance) native(value any) sobek.Value {
	rt := i.vu.Runtime()
	switch v := value.(type) {
	case []byte:
		return i.byteArray(v)
	case []any:
		elements := make([]any, len(v))
		for n, element := range v {
			elements[n] = i.native(element)
		}
		return rt.NewArray(elements...)
	case map[string]any:
		object := rt.NewObject()
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if err := object.DefineDataProperty(key, i.native(v[key]), sobek.FLAG_TRUE, sobek.FLAG_TRUE, sobek.FLAG_TRUE); err != nil {
				i.throw(err)
			}
		}
		return object
	}
	return rt.ToValue(value)
}
