package registry

import (
	"encoding/json"
	"fmt"

	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/windtunnel/windtunnel/internal/kafka/confluent"
)

type protobufCodec struct{ confluent.Protobuf }

func (c protobufCodec) toJSON(payload []byte) ([]byte, error) {
	return c.Decode(payload, protojson.MarshalOptions{UseProtoNames: true, EmitDefaultValues: true})
}

func (c protobufCodec) fromJSON(text []byte, name string) ([]byte, error) {
	descriptor := c.File.Messages().ByName(protoreflect.FullName(name).Name())
	if name == "" && c.File.Messages().Len() > 0 {
		descriptor = c.File.Messages().Get(0)
	}
	if descriptor == nil {
		return nil, fmt.Errorf("the schema has no top-level message %q", name)
	}
	return confluent.EncodeProtobuf(descriptor, text)
}

// withSerializedSchema puts the descriptor of a Protobuf schema into a response, for clients that have no parser.
func (r *Registry) withSerializedSchema(response []byte) []byte {
	var schema sr.Schema
	var fields map[string]json.RawMessage
	if json.Unmarshal(response, &schema) != nil || json.Unmarshal(response, &fields) != nil || schema.Type != sr.TypeProtobuf {
		return response
	}
	c, err := confluent.CompileProtobuf(schema.Schema, r.importsOf(schema, nil))
	if err != nil {
		return response
	}
	serialized, _ := proto.Marshal(protodesc.ToFileDescriptorProto(c.File)) // these three values are always valid
	fields["schema"], _ = json.Marshal(serialized)
	response, _ = json.Marshal(fields)
	return response
}
