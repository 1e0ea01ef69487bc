package serde

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/windtunnel/windtunnel/internal/kafka/confluent"
)

// JSON is the codec for JSON. Its zero value has no schema, and accepts any value.
type JSON struct{ schema *jsonschema.Schema }

// schemaBase is the address against which a $ref and the names of references are resolved.
var schemaBase = &url.URL{Scheme: "registry", Path: "/schema"}

// NewJSON compiles a JSON Schema. A $ref may name only the references, never a file or a URL to load.
func NewJSON(text string, references []confluent.Reference) (Codec, error) {
	compiler := jsonschema.NewCompiler()
	compiler.DefaultDraft(jsonschema.Draft7) // as Confluent's registry assumes
	compiler.UseLoader(noLoader{})
	for _, resource := range append([]confluent.Reference{{Text: text}}, references...) {
		if err := addResource(compiler, resource); err != nil {
			return nil, fmt.Errorf("parse the JSON schema%s: %w", strings.TrimRight(" "+resource.Name, " "), err)
		}
	}
	schema, err := compiler.Compile(schemaBase.String())
	if err != nil {
		return nil, fmt.Errorf("compile the JSON schema: %w", err)
	}
	return JSON{schema}, nil
}

func addResource(compiler *jsonschema.Compiler, resource confluent.Reference) error {
	document, err := jsonschema.UnmarshalJSON(strings.NewReader(resource.Text))
	if err != nil {
		return err
	}
	address, err := schemaBase.Parse(resource.Name)
	if err != nil {
		return err
	}
	return compiler.AddResource(address.String(), document)
}

type noLoader struct{}

// Load implements jsonschema.URLLoader.
func (noLoader) Load(string) (any, error) {
	return nil, errors.New("it is not among the schema's references")
}

// Encode implements Codec.
func (c JSON) Encode(value any) ([]byte, error) {
	text, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	return text, c.validate(text)
}

// Decode implements Codec.
func (c JSON) Decode(payload []byte) (any, error) {
	var value any
	if err := json.Unmarshal(payload, &value); err != nil {
		return nil, fmt.Errorf("the data is not JSON: %w", err)
	}
	return value, c.validate(payload)
}

func (c JSON) validate(text []byte) error {
	if c.schema == nil {
		return nil
	}
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return err
	}
	return c.schema.Validate(document)
}
