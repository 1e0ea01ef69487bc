package registry

import (
	"fmt"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// checkReads applies Protobuf's rules for updating a message. Like Confluent's registry, it also refuses a removed message
// and a renamed message type.
func (c protobufCodec) checkReads(writer codec) error {
	w, same := writer.(protobufCodec)
	if !same {
		return errOtherType
	}
	if c.File.Package() != w.File.Package() {
		return fmt.Errorf("the package %q is now %q", w.File.Package(), c.File.Package())
	}
	return comparedMessages{}.checkAll(c.File.Messages(), w.File.Messages())
}

// comparedMessages ends the recursion of a message that contains itself.
type comparedMessages map[protoreflect.FullName]bool

func (seen comparedMessages) checkAll(readers, writers protoreflect.MessageDescriptors) error {
	for i := range writers.Len() {
		writer := writers.Get(i)
		if writer.IsMapEntry() {
			continue
		}
		reader := readers.ByName(writer.Name())
		if reader == nil {
			return fmt.Errorf("the message %s is missing", writer.FullName())
		}
		if err := seen.checkMessage(reader, writer); err != nil {
			return err
		}
	}
	return nil
}

func (seen comparedMessages) checkMessage(reader, writer protoreflect.MessageDescriptor) error {
	if seen[writer.FullName()] {
		return nil
	}
	seen[writer.FullName()] = true
	for i := range writer.Fields().Len() {
		written := writer.Fields().Get(i)
		if err := seen.checkField(reader.Fields().ByNumber(written.Number()), written); err != nil {
			return err
		}
	}
	for i := range reader.Fields().Len() {
		read := reader.Fields().Get(i)
		if read.Cardinality() == protoreflect.Required && writer.Fields().ByNumber(read.Number()) == nil {
			return fmt.Errorf("the required field %s is not written", read.FullName())
		}
	}
	for i := range reader.Oneofs().Len() {
		if err := checkOneof(reader.Oneofs().Get(i), writer); err != nil {
			return err
		}
	}
	return seen.checkAll(reader.Messages(), writer.Messages())
}

// checkField takes a nil reader for a field that the reader's message lacks.
func (seen comparedMessages) checkField(reader, writer protoreflect.FieldDescriptor) error {
	switch {
	case reader == nil && writer.Cardinality() == protoreflect.Required:
		return fmt.Errorf("the required field %s is missing", writer.FullName())
	case reader == nil:
		return nil
	case reader.IsMap() && writer.IsMap():
		return seen.checkMessage(reader.Message(), writer.Message())
	case encodingOf(reader) != encodingOf(writer):
		return fmt.Errorf("the field %s is written as %s, and read as %s", writer.FullName(), typeOf(writer), typeOf(reader))
	case writer.Message() != nil:
		return seen.checkMessage(reader.Message(), writer.Message())
	case reader.IsList() != writer.IsList() && encodingOf(writer) != "bytes":
		return fmt.Errorf("the number %s is repeated in only one of the schemas", writer.FullName())
	}
	return nil
}

func typeOf(field protoreflect.FieldDescriptor) string {
	if message := field.Message(); message != nil {
		return string(message.FullName())
	}
	return field.Kind().String()
}

// encodingOf is the same for the types that can read each other's values.
func encodingOf(field protoreflect.FieldDescriptor) string {
	switch name := typeOf(field); name {
	case "int32", "int64", "uint32", "uint64", "bool", "enum":
		return "varint"
	case "sint32", "sint64":
		return "zigzag"
	case "string", "bytes":
		return "bytes"
	case "sfixed32", "sfixed64":
		return name[1:]
	default:
		return name
	}
}

// checkOneof refuses a oneof that would drop a value: of two fields that the writer can set together, or of a field that it lost.
func checkOneof(reader protoreflect.OneofDescriptor, writer protoreflect.MessageDescriptor) error {
	if reader.IsSynthetic() {
		return nil
	}
	var first protoreflect.FieldDescriptor
	for i := range reader.Fields().Len() {
		switch written := writer.Fields().ByNumber(reader.Fields().Get(i).Number()); {
		case written == nil:
		case first == nil:
			first = written
		case first.ContainingOneof() == nil || first.ContainingOneof() != written.ContainingOneof():
			return fmt.Errorf("the oneof %s joins the independent fields %s and %s", reader.FullName(), first.Name(), written.Name())
		}
	}
	earlier := writer.Oneofs().ByName(reader.Name())
	for i := 0; earlier != nil && i < earlier.Fields().Len(); i++ {
		if written := earlier.Fields().Get(i); reader.Fields().ByNumber(written.Number()) == nil {
			return fmt.Errorf("the oneof %s lacks the field %s", reader.FullName(), written.Name())
		}
	}
	return nil
}
