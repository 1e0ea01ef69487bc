// Package confluent has the rules that Confluent's serializers add to Avro and Protobuf: the header of a record, the
// references between schemas, and the imports that need no reference. It never contacts a registry.
package confluent

import (
	"encoding/binary"
	"errors"
)

// Reference is a schema that another one imports.
type Reference struct{ Name, Text string }

// headerBytes is the size of the magic byte and the schema id.
const headerBytes = 5

// Frame puts the magic byte and a schema id before a payload.
func Frame(id uint32, payload []byte) []byte {
	framed := make([]byte, headerBytes, headerBytes+len(payload))
	binary.BigEndian.PutUint32(framed[1:], id)
	return append(framed, payload...)
}

// Unframe is the reverse of Frame.
func Unframe(data []byte) (id uint32, payload []byte, err error) {
	if len(data) < headerBytes || data[0] != 0 {
		return 0, nil, errors.New("the data does not begin with a zero byte and a schema id; was it written without a schema?")
	}
	return binary.BigEndian.Uint32(data[1:]), data[headerBytes:], nil
}
