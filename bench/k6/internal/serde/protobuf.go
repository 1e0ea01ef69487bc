package serde

import (
	"encoding/json"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/windtunnel/windtunnel/internal/kafka/confluent"
)

// Protobuf says how to use a .proto file.
type Protobuf struct {
	MessageName string // the full name of the message to encode; optional if the file has one message
	Raw         bool   // values are the bytes of messages, not objects in Protobuf's JSON mapping
}

type protobufCodec struct {
	Protobuf
	schema confluent.Protobuf
}

// NewProtobuf compiles a .proto file.
func NewProtobuf(text string, references []confluent.Reference, options Protobuf) (Codec, error) {
	schema, err := confluent.CompileProtobuf(text, references)
	return &protobufCodec{options, schema}, err
}

// Encode implements Codec.
func (c *protobufCodec) Encode(value any) ([]byte, error) {
	descriptor, err := c.named()
	if err != nil {
		return nil, err
	}
	if c.Raw {
		raw, ok := Bytes(value)
		if !ok {
			return nil, fmt.Errorf("protobufFormat \"bytes\" takes bytes, not %s", Describe(value))
		}
		return append(confluent.Position(descriptor), raw...), proto.Unmarshal(raw, dynamicpb.NewMessage(descriptor))
	}
	text, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	return confluent.EncodeProtobuf(descriptor, text)
}

func (c *protobufCodec) named() (protoreflect.MessageDescriptor, error) {
	if c.MessageName == "" {
		if c.schema.File.Messages().Len() != 1 {
			return nil, fmt.Errorf("the Protobuf schema has %d messages; choose one with messageName", c.schema.File.Messages().Len())
		}
		return c.schema.File.Messages().Get(0), nil
	}
	for pending := []protoreflect.MessageDescriptors{c.schema.File.Messages()}; len(pending) > 0; pending = pending[1:] {
		for i := range pending[0].Len() {
			message := pending[0].Get(i)
			if string(message.FullName()) == c.MessageName {
				return message, nil
			}
			pending = append(pending, message.Messages())
		}
	}
	return nil, fmt.Errorf("the Protobuf schema has no message %q; messageName includes the package", c.MessageName)
}

// Decode implements Codec.
func (c *protobufCodec) Decode(payload []byte) (any, error) {
	if c.Raw {
		_, raw, err := c.schema.ReadPosition(payload)
		return slices.Clone(raw), err
	}
	text, err := c.schema.Decode(payload, protojson.MarshalOptions{})
	if err != nil {
		return nil, err
	}
	return JSON{}.Decode(text)
}
