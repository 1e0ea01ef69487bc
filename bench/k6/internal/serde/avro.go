package serde

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/avro"
	"github.com/twmb/avro/atype"

	"github.com/windtunnel/windtunnel/internal/kafka/confluent"
)

// avroCodec decodes with the library, and walks the schema itself to encode. The library chooses a union's branch by Go type,
// and JavaScript has one type for all numbers and one for records and maps. The library also writes maps in a random order.
type avroCodec struct {
	confluent.Avro
	root *avro.SchemaNode
}

// plainValues decodes a decimal as text, and every other logical type as the type beneath it.
var plainValues = []avro.SchemaOpt{
	avro.CustomType{LogicalType: atype.Decimal, Decode: decimalText},
	avro.CustomType{AvroType: atype.Int},
	avro.CustomType{AvroType: atype.Long},
	avro.CustomType{AvroType: atype.Bytes},
	avro.CustomType{AvroType: atype.Fixed},
}

// NewAvro parses a schema. Each reference must come after those that it uses.
func NewAvro(text string, references []confluent.Reference) (Codec, error) {
	schema, err := confluent.ParseAvro(text, references, plainValues...)
	if err != nil {
		return nil, err
	}
	c := &avroCodec{Avro: schema, root: schema.Schema.Root()}
	linkNames(c.root, "", map[string]*avro.SchemaNode{})
	return c, nil
}

// linkNames replaces each reference to a named type by the type's definition, which comes first in a schema.
// prefix is the enclosing namespace with its dot, and named holds the definitions so far, by their full names.
func linkNames(node *avro.SchemaNode, prefix string, named map[string]*avro.SchemaNode) {
	switch {
	case isNamed(node):
		name := typeName(node)
		named[name] = node
		prefix = name[:strings.LastIndexByte(name, '.')+1]
		for i := range node.Fields {
			linkNames(&node.Fields[i].Type, prefix, named)
		}
	case node.Type == atype.Array:
		linkNames(node.Items, prefix, named)
	case node.Type == atype.Map:
		linkNames(node.Values, prefix, named)
	case node.Branches != nil:
		for i := range node.Branches {
			linkNames(&node.Branches[i], prefix, named)
		}
	case named[prefix+node.Type] != nil:
		*node = *named[prefix+node.Type]
	case named[node.Type] != nil:
		*node = *named[node.Type]
	}
}

func isNamed(schema *avro.SchemaNode) bool {
	return slices.Contains([]string{atype.Record, atype.Error, atype.Enum, atype.Fixed}, schema.Type)
}

// Encode implements Codec.
func (c *avroCodec) Encode(value any) ([]byte, error) {
	var w avroWriter
	if err := writeAvro(&w, c.root, value, 0); err != nil {
		return nil, err
	}
	return c.Payload(w), nil
}

// Decode implements Codec.
func (c *avroCodec) Decode(payload []byte) (any, error) {
	value, err := c.Avro.Decode(payload)
	if _, isShort := errors.AsType[*avro.ShortBufferError](err); isShort {
		return nil, errors.New("the data ends before the Avro schema does")
	}
	if err != nil {
		return nil, fmt.Errorf("the data does not fit the Avro schema: %w", err)
	}
	return value, nil
}

// logical returns a schema's logical type, or "" if it has none that the specification allows.
func logical(schema *avro.SchemaNode) string {
	if schema.OkLogicalType() {
		return schema.LogicalType
	}
	return ""
}
