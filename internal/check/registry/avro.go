package registry

import (
	"encoding/json"

	"github.com/twmb/avro"

	"github.com/windtunnel/windtunnel/internal/kafka/confluent"
)

type avroCodec struct{ confluent.Avro }

// parseAvro accepts a default that does not fit its field, as Confluent's registry does. Such a schema then has no defaults.
func parseAvro(text string, references []confluent.Reference) (avroCodec, error) {
	parsed, err := confluent.ParseAvro(text, references)
	if err == nil {
		return avroCodec{parsed}, nil
	}
	var tree any
	if json.Unmarshal([]byte(text), &tree) != nil {
		return avroCodec{}, err
	}
	removeDefaults(tree)
	lenient, _ := json.Marshal(tree) // it came from JSON
	parsed, err = confluent.ParseAvro(string(lenient), references)
	return avroCodec{parsed}, err
}

func removeDefaults(tree any) {
	switch tree := tree.(type) {
	case map[string]any:
		delete(tree, "default")
		for _, child := range tree {
			removeDefaults(child)
		}
	case []any:
		for _, child := range tree {
			removeDefaults(child)
		}
	}
}

func (c avroCodec) checkReads(writer codec) error {
	w, same := writer.(avroCodec)
	if !same {
		return errOtherType
	}
	return avro.CheckCompatibility(w.Schema, c.Schema)
}

// toJSON writes the value of a union without the name of its branch, so that a path reaches an optional field.
func (c avroCodec) toJSON(payload []byte) ([]byte, error) {
	value, err := c.Decode(payload)
	if err != nil {
		return nil, err
	}
	return c.Schema.EncodeJSON(value)
}

func (c avroCodec) fromJSON(text []byte, _ string) ([]byte, error) {
	var value any
	if err := c.Schema.DecodeJSON(text, &value); err != nil {
		return nil, err
	}
	encoded, err := c.Schema.Encode(value)
	return c.Payload(encoded), err
}
