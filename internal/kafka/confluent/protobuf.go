package confluent

import (
	"context"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
)

// Protobuf is a compiled .proto file. A payload begins with the position of its message in that file.
type Protobuf struct{ File protoreflect.FileDescriptor }

// CompileProtobuf takes each schema as text, as Java registers it, or as a descriptor in base64, as Python and .NET do.
// A schema may import the references, google/protobuf, google/type and confluent.
func CompileProtobuf(text string, references []Reference) (Protobuf, error) {
	const root = "schema"
	sources := confluentFiles()
	for _, reference := range references {
		sources[reference.Name] = reference.Text
	}
	sources[root] = text
	find := func(name string) (found protocompile.SearchResult, err error) {
		source, exists := sources[name]
		if !exists {
			return findGoogleType(name)
		}
		serialized, err := base64.StdEncoding.DecodeString(source)
		if err != nil {
			return protocompile.SearchResult{Source: strings.NewReader(source)}, nil
		}
		found.Proto = new(descriptorpb.FileDescriptorProto)
		err = proto.Unmarshal(serialized, found.Proto)
		found.Proto.Name = &name
		return found, err
	}
	compiler := protocompile.Compiler{Resolver: protocompile.WithStandardImports(protocompile.ResolverFunc(find))}
	compiled, err := compiler.Compile(context.Background(), root)
	if err != nil {
		return Protobuf{}, fmt.Errorf("compile the Protobuf schema: %w", err)
	}
	return Protobuf{compiled[0]}, nil
}

// EncodeProtobuf returns the payload of a message that is given in Protobuf's JSON mapping.
func EncodeProtobuf(descriptor protoreflect.MessageDescriptor, text []byte) ([]byte, error) {
	message := dynamicpb.NewMessage(descriptor)
	if err := protojson.Unmarshal(text, message); err != nil {
		return nil, fmt.Errorf("message %s: %w", descriptor.Name(), err)
	}
	return proto.MarshalOptions{Deterministic: true}.MarshalAppend(Position(descriptor), message)
}

// Position returns how many indexes lead from the file to a message, then the indexes. The first message is one zero.
func Position(message protoreflect.Descriptor) []byte {
	var indexes []int
	for ; message.Parent() != nil; message = message.Parent() {
		indexes = slices.Insert(indexes, 0, message.Index())
	}
	if slices.Equal(indexes, []int{0}) {
		return []byte{0}
	}
	b := binary.AppendVarint(nil, int64(len(indexes)))
	for _, index := range indexes {
		b = binary.AppendVarint(b, int64(index))
	}
	return b
}

// nestingMax bounds the indexes of a position.
const nestingMax = 32

var errPosition = errors.New("the data names a message that the Protobuf schema does not have")

// ReadPosition is the reverse of Position.
func (p Protobuf) ReadPosition(payload []byte) (message protoreflect.MessageDescriptor, rest []byte, err error) {
	indexes, rest, err := new(sr.ConfluentHeader).DecodeIndex(payload, nestingMax)
	if err != nil {
		return nil, nil, errPosition
	}
	messages := p.File.Messages()
	for _, index := range indexes {
		if index < 0 || index >= messages.Len() {
			return nil, nil, errPosition
		}
		message = messages.Get(index)
		messages = message.Messages()
	}
	return message, rest, nil
}

// Decode returns a payload in Protobuf's JSON mapping.
func (p Protobuf) Decode(payload []byte, format protojson.MarshalOptions) ([]byte, error) {
	descriptor, rest, err := p.ReadPosition(payload)
	if err != nil {
		return nil, err
	}
	message := dynamicpb.NewMessage(descriptor)
	if err := proto.Unmarshal(rest, message); err != nil {
		return nil, err
	}
	return format.Marshal(message)
}
