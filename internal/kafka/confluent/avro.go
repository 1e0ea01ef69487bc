package confluent

import (
	"encoding/binary"
	"fmt"

	"github.com/twmb/avro"
	"github.com/twmb/avro/atype"
)

// Avro is a parsed Avro schema.
type Avro struct {
	Schema *avro.Schema
	// raw is set if the whole schema is "bytes", which Confluent's serializers write without Avro's length.
	raw bool
}

// ParseAvro parses a schema. Each reference must come after those that it uses.
func ParseAvro(text string, references []Reference, options ...avro.SchemaOpt) (Avro, error) {
	var named avro.SchemaCache
	for _, reference := range references {
		if _, err := named.Parse(reference.Text, options...); err != nil {
			return Avro{}, fmt.Errorf("parse the Avro schema of the reference %s: %w", reference.Name, err)
		}
	}
	schema, err := named.Parse(text, options...)
	if err != nil {
		return Avro{}, fmt.Errorf("parse the Avro schema: %w", err)
	}
	root := schema.Root()
	return Avro{Schema: schema, raw: root.Type == atype.Bytes && !root.OkLogicalType()}, nil
}

// Payload turns Avro's binary encoding of a value into what follows the schema id.
func (a Avro) Payload(encoded []byte) []byte {
	if !a.raw {
		return encoded
	}
	_, lengthBytes := binary.Varint(encoded)
	return encoded[lengthBytes:]
}

// Decode returns the value of a payload. The value of a union comes without the name of its branch.
func (a Avro) Decode(payload []byte) (value any, err error) {
	if a.raw {
		payload = append(binary.AppendVarint(nil, int64(len(payload))), payload...)
	}
	_, err = a.Schema.Decode(payload, &value)
	return value, err
}
