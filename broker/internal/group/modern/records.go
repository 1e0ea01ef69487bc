package modern

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
)

// The records of modern groups in __consumer_offsets, as Kafka's group-coordinator writes them: a
// key begins with its type and is in the old encoding, a value begins with version 0 and is in the
// compact one, where what is unknown at the end is skipped.

const (
	// ValueVersion is with what all values begin.
	ValueVersion  int16  = 0
	tagTargetTime uint32 = 0
)

// KeyType is the type of a key, which its first two bytes tell.
type KeyType int16

// named are the types of keys that are about one member or regular expression of a group.
var named = [...]KeyType{5, 7, 8, 10, 13, 14, 16, 19, 21, 22}

// Named tells whether the keys of a type have a name.
func (t KeyType) Named() bool { return slices.Contains(named[:], t) }

// Key is the key of a record. Name is a member's id or a regular expression, and empty for
// the types that are about the whole group.
type Key struct {
	Type  KeyType
	Group string
	Name  string
}

// AppendTo implements coordinator.Encoder.
func (k Key) AppendTo(dst []byte) []byte {
	dst = kbin.AppendString(kbin.AppendInt16(dst, int16(k.Type)), k.Group)
	if k.Type.Named() {
		dst = kbin.AppendString(dst, k.Name)
	}
	return dst
}

// ReadKey reads a key of a modern group.
func ReadKey(b []byte) (Key, error) {
	r := kbin.Reader{Src: b}
	k := Key{Type: KeyType(r.Int16()), Group: r.String()}
	if k.Type.Named() {
		k.Name = r.String()
	}
	if !r.Ok() {
		return k, fmt.Errorf("key of type %d is truncated", k.Type)
	}
	return k, nil
}

// Value is the value of a record.
type Value interface {
	// AppendTo implements coordinator.Encoder; it begins with ValueVersion.
	AppendTo(dst []byte) []byte
	// Read reads what is behind the version. Nothing may alias the reader's bytes.
	Read(r *kbin.Reader)
}

// ReadValue reads the value that belongs to a type of key.
func ReadValue(t KeyType, b []byte, v Value) error {
	r := kbin.Reader{Src: b}
	if version := r.Int16(); version != ValueVersion {
		return fmt.Errorf("value of type %d has the unknown version %d", t, version)
	}
	v.Read(&r)
	if err := r.Complete(); err != nil {
		return fmt.Errorf("value of type %d: %w", t, err)
	}
	return nil
}

// ParseValue reads the value of a record into one that empty has made; a tombstone has none.
func ParseValue(k Key, b []byte, empty func(KeyType) Value) (Value, error) {
	if b == nil {
		return nil, nil
	}
	v := empty(k.Type)
	if err := ReadValue(k.Type, b, v); err != nil {
		return nil, fmt.Errorf("group %q: %w", k.Group, err)
	}
	return v, nil
}

// Content returns what a value says; a tombstone, which is nil, says that there is nothing.
func Content[T any](v Value) (content T) {
	if p, ok := any(v).(*T); ok {
		content = *p
	}
	return content
}

// TargetEpoch is ConsumerGroupTargetAssignmentMetadataValue, and that of share groups.
type TargetEpoch struct {
	Epoch     int32
	Timestamp int64 // wall clock of the assignment, in milliseconds; 0 if it is unknown (KIP-1263)
}

// AppendTo implements Value, as those of all values.
func (v *TargetEpoch) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt32(kbin.AppendInt16(dst, ValueVersion), v.Epoch)
	return AppendTaggedInt64(dst, tagTargetTime, v.Timestamp)
}

// Read implements Value, as those of all values.
func (v *TargetEpoch) Read(r *kbin.Reader) {
	v.Epoch = r.Int32()
	ReadTags(r, func(tag uint32, r *kbin.Reader) {
		if tag == tagTargetTime {
			v.Timestamp = r.Int64()
		}
	})
}

// Target is ConsumerGroupTargetAssignmentMemberValue, and that of share groups. It is sorted.
type Target []TopicPartition

// AppendTo implements Value.
func (v *Target) AppendTo(dst []byte) []byte {
	return append(AppendTopics(kbin.AppendInt16(dst, ValueVersion), *v), 0)
}

// Read implements Value.
func (v *Target) Read(r *kbin.Reader) {
	*v = ReadTopics(r)
	ReadTags(r, nil)
}
