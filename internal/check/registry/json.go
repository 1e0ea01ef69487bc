package registry

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/kafka/confluent"
)

type jsonCodec struct {
	text       string
	root       *jsonSchema
	referenced map[string]*jsonSchema // by the names of the references
}

func parseJSONSchema(text string, references []confluent.Reference) (jsonCodec, error) {
	c := jsonCodec{text: text, root: new(jsonSchema), referenced: map[string]*jsonSchema{}}
	if err := json.Unmarshal([]byte(text), c.root); err != nil {
		return c, fmt.Errorf("parse the JSON Schema: %w", err)
	}
	for _, other := range references {
		c.referenced[other.Name] = new(jsonSchema)
		if err := json.Unmarshal([]byte(other.Text), c.referenced[other.Name]); err != nil {
			return c, fmt.Errorf("parse the reference %q: %w", other.Name, err)
		}
	}
	return c, nil
}

func (jsonCodec) toJSON(payload []byte) ([]byte, error) {
	return payload, json.Unmarshal(payload, new(json.RawMessage))
}

func (c jsonCodec) fromJSON(text []byte, _ string) ([]byte, error) { return c.toJSON(text) }

func (c jsonCodec) checkReads(writer codec) error {
	w, same := writer.(jsonCodec)
	if !same {
		return errOtherType
	}
	err := c.root.checkAccepts(w.root, "#")
	for _, name := range slices.Sorted(maps.Keys(w.referenced)) {
		err = cmp.Or(err, c.referenced[name].checkAccepts(w.referenced[name], name+"#"))
	}
	return err
}

// jsonSchema has the keywords of JSON Schema whose changes this package can compare.
type jsonSchema struct {
	Properties           map[string]*jsonSchema
	AdditionalProperties *jsonSchema
	Required             []string
	Enum                 []json.RawMessage
	Default              json.RawMessage
	AnyOf, OneOf         []*jsonSchema

	nothing  bool                       // the schema false
	keywords map[string]json.RawMessage // without annotations
	types    []string
	items    *jsonSchema // nil for a tuple
}

var (
	jsonTypes   = []string{"null", "boolean", "object", "array", "number", "integer", "string"}
	lowerBounds = []string{"minimum", "exclusiveMinimum", "minLength", "minItems", "minProperties"}
	upperBounds = []string{"maximum", "exclusiveMaximum", "maxLength", "maxItems", "maxProperties"}
	// structural keywords have rules of their own. Opaque keywords are compared as text. Any other keyword constrains nothing.
	structural = []string{"type", "properties", "additionalProperties", "required", "enum", "items", "anyOf", "oneOf"}
	opaque     = []string{"$ref", "$defs", "definitions", "allOf", "not", "if", "then", "else", "const", "pattern", "multipleOf",
		"uniqueItems", "contains", "prefixItems", "additionalItems", "patternProperties", "propertyNames", "dependencies",
		"dependentRequired", "dependentSchemas", "unevaluatedProperties", "unevaluatedItems"}
)

func (s *jsonSchema) UnmarshalJSON(text []byte) error {
	if s.nothing = string(text) == "false"; s.nothing || string(text) == "true" {
		return nil
	}
	type fields jsonSchema
	if err := cmp.Or(json.Unmarshal(text, &s.keywords), json.Unmarshal(text, (*fields)(s))); err != nil {
		return err
	}
	known := slices.Concat(structural, opaque, lowerBounds, upperBounds)
	maps.DeleteFunc(s.keywords, func(name string, _ json.RawMessage) bool { return !slices.Contains(known, name) })
	if items := s.keywords["items"]; items != nil && items[0] != '[' {
		if err := json.Unmarshal(items, &s.items); err != nil {
			return err
		}
	}
	return s.readTypes()
}

func (s *jsonSchema) readTypes() error {
	text := s.keywords["type"]
	if text == nil {
		return nil
	}
	if text[0] != '[' {
		text = slices.Concat([]byte("["), text, []byte("]"))
	}
	if err := json.Unmarshal(text, &s.types); err != nil {
		return err
	}
	for _, name := range s.types {
		if !slices.Contains(jsonTypes, name) {
			return fmt.Errorf("there is no type %q; choose from: %s", name, strings.Join(jsonTypes, ", "))
		}
	}
	return nil
}

// checkAccepts says why a document of the writer's schema may be invalid for the reader's. A nil schema allows everything.
func (s *jsonSchema) checkAccepts(writer *jsonSchema, path string) error {
	reader, writer := cmp.Or(s, new(jsonSchema)), cmp.Or(writer, new(jsonSchema))
	switch {
	case writer.nothing:
		return nil
	case reader.nothing:
		return fmt.Errorf("%s is not allowed", path)
	case len(reader.keywords) == 0:
		return nil
	case len(reader.branches())+len(writer.branches()) > 0:
		return reader.checkBranches(writer, path)
	}
	return cmp.Or(reader.checkOpaque(writer, path), reader.checkValues(writer, path), reader.checkBounds(writer, path),
		reader.checkProperties(writer, path), reader.items.checkAccepts(writer.items, path+"/items"))
}

func (s *jsonSchema) branches() []*jsonSchema { return slices.Concat(s.AnyOf, s.OneOf) }

// alternatives is the branches of a union, or the schema itself. It is nil for a union with further keywords.
func (s *jsonSchema) alternatives() []*jsonSchema {
	switch {
	case len(s.branches()) == 0:
		return []*jsonSchema{s}
	case len(s.keywords) > 1:
		return nil
	}
	return s.branches()
}

func (s *jsonSchema) checkBranches(writer *jsonSchema, path string) error {
	if maps.EqualFunc(s.keywords, writer.keywords, sameJSON) {
		return nil
	}
	if s.alternatives() == nil || writer.alternatives() == nil {
		return fmt.Errorf("%s has a union beside other keywords: %w", path, errUndecided)
	}
	for _, written := range writer.alternatives() {
		if !slices.ContainsFunc(s.alternatives(), func(read *jsonSchema) bool { return read.checkAccepts(written, path) == nil }) {
			return fmt.Errorf("%s lacks one of the writer's alternatives", path)
		}
	}
	return nil
}

func (s *jsonSchema) checkOpaque(writer *jsonSchema, path string) error {
	names := opaque
	if s.items == nil && s.keywords["items"] != nil {
		names = append(slices.Clip(names), "items")
	}
	for _, name := range names {
		if !sameJSON(s.keywords[name], writer.keywords[name]) {
			return fmt.Errorf("%s/%s has changed: %w", path, name, errUndecided)
		}
	}
	return nil
}

func sameJSON(a, b json.RawMessage) bool {
	var compactA, compactB bytes.Buffer
	_ = json.Compact(&compactA, a) // only an absent value is invalid
	_ = json.Compact(&compactB, b)
	return compactA.String() == compactB.String()
}

func (s *jsonSchema) checkValues(writer *jsonSchema, path string) error {
	written := writer.types
	if written == nil {
		written = jsonTypes
	}
	for _, name := range written {
		widened := name == "integer" && slices.Contains(s.types, "number")
		if s.types != nil && !slices.Contains(s.types, name) && !widened {
			return fmt.Errorf("%s does not allow the type %s", path, name)
		}
	}
	unknown := func(value json.RawMessage) bool {
		return !slices.ContainsFunc(s.Enum, func(known json.RawMessage) bool { return sameJSON(known, value) })
	}
	if s.Enum != nil && (writer.Enum == nil || slices.ContainsFunc(writer.Enum, unknown)) {
		return fmt.Errorf("%s/enum lacks values", path)
	}
	return nil
}

func (s *jsonSchema) checkBounds(writer *jsonSchema, path string) error {
	for _, name := range slices.Concat(lowerBounds, upperBounds) {
		if s.keywords[name] == nil || sameJSON(s.keywords[name], writer.keywords[name]) {
			continue
		}
		var read, written float64
		err := cmp.Or(json.Unmarshal(s.keywords[name], &read), json.Unmarshal(writer.keywords[name], &written))
		narrower := read < written
		if slices.Contains(lowerBounds, name) {
			narrower = read > written
		}
		if err != nil || narrower {
			return fmt.Errorf("%s/%s is stricter", path, name)
		}
	}
	return nil
}

// checkProperties refuses a new property unless the writer forbids additional ones: it may have used that name for anything.
func (s *jsonSchema) checkProperties(writer *jsonSchema, path string) error {
	names := slices.AppendSeq(slices.Collect(maps.Keys(s.Properties)), maps.Keys(writer.Properties))
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if err := s.property(name).checkAccepts(writer.property(name), path+"/properties/"+name); err != nil {
			return err
		}
	}
	for _, name := range s.Required {
		hasDefault := s.Properties[name] != nil && s.Properties[name].Default != nil
		if !hasDefault && !slices.Contains(writer.Required, name) {
			return fmt.Errorf("%s requires the property %s", path, name)
		}
	}
	return s.AdditionalProperties.checkAccepts(writer.AdditionalProperties, path+"/additionalProperties")
}

func (s *jsonSchema) property(name string) *jsonSchema {
	return cmp.Or(s.Properties[name], s.AdditionalProperties)
}
