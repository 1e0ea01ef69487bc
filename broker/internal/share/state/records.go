package state

import (
	"encoding/binary"
	"fmt"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// The records of __share_group_state, as Kafka's share-coordinator writes them: a key begins
// with its type and is in the old encoding, a value begins with version 0 and is in the compact
// one, where what is unknown at the end is skipped.

// keyType tells a snapshot, which has all of a share-partition's state, from an update, which
// has what has changed since.
type keyType int16

const (
	keySnapshot keyType = 0
	keyUpdate   keyType = 1
)

const valueVersion int16 = 0

// tagDeliveryCompleteCount is there unless the count is -1 (KIP-1226).
const tagDeliveryCompleteCount uint32 = 0

// recordKey is the key of both types.
type recordKey struct {
	keyType
	persister.Key
}

// AppendTo implements coordinator.Encoder.
func (k recordKey) AppendTo(dst []byte) []byte {
	dst = kbin.AppendString(kbin.AppendInt16(dst, int16(k.keyType)), k.Group)
	return kbin.AppendInt32(append(dst, k.Topic[:]...), k.Partition)
}

func readKey(b []byte) (k recordKey, err error) {
	r := kbin.Reader{Src: b}
	k.keyType = keyType(r.Int16())
	if k.keyType != keySnapshot && k.keyType != keyUpdate {
		return k, nil // for newer coordinators
	}
	k.Group, k.Topic, k.Partition = r.String(), meta.TopicID(r.Uuid()), r.Int32()
	return k, r.Complete()
}

// recordValue is the value of both types.
type recordValue struct {
	keyType
	SnapshotEpoch int32
	persister.State
	// Of a snapshot only, in milliseconds. They differ if the snapshot repeats what nobody has
	// changed.
	Created, Written int64
}

// AppendTo implements coordinator.Encoder.
func (v *recordValue) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt32(kbin.AppendInt16(dst, valueVersion), v.SnapshotEpoch)
	if v.keyType == keySnapshot {
		dst = kbin.AppendInt32(dst, v.StateEpoch)
	}
	dst = kbin.AppendInt64(kbin.AppendInt32(dst, v.LeaderEpoch), v.StartOffset)
	if v.keyType == keySnapshot {
		dst = kbin.AppendInt64(kbin.AppendInt64(dst, v.Created), v.Written)
	}
	dst = kbin.AppendCompactArrayLen(dst, len(v.Batches))
	for i := range v.Batches {
		b := &v.Batches[i]
		dst = kbin.AppendInt64(kbin.AppendInt64(dst, b.First), b.Last)
		dst = kbin.AppendInt16(kbin.AppendInt8(dst, b.State), b.DeliveryCount)
		dst = append(dst, 0) // no tags
	}
	var tags kmsg.Tags
	if v.DeliveryCompleteCount != -1 {
		tags.Set(tagDeliveryCompleteCount, kbin.AppendInt32(nil, v.DeliveryCompleteCount))
	}
	return tags.AppendEach(kbin.AppendUvarint(dst, uint32(tags.Len())))
}

// readValue reads the value that belongs to a type of key. Nothing in it aliases b.
func readValue(t keyType, b []byte) (*recordValue, error) {
	r := kbin.Reader{Src: b}
	if version := r.Int16(); version != valueVersion {
		return nil, fmt.Errorf("value of the unknown version %d", version)
	}
	v := &recordValue{keyType: t, SnapshotEpoch: r.Int32()}
	if t == keySnapshot {
		v.StateEpoch = r.Int32()
	}
	v.LeaderEpoch, v.StartOffset = r.Int32(), r.Int64()
	if t == keySnapshot {
		v.Created, v.Written = r.Int64(), r.Int64()
	}
	for n := r.CompactArrayLen(); n > 0 && r.Ok(); n-- {
		v.Batches = append(v.Batches, persister.Batch{First: r.Int64(), Last: r.Int64(), State: r.Int8(), DeliveryCount: r.Int16()})
		kmsg.SkipTags(&r)
	}
	v.DeliveryCompleteCount = -1
	tags := kmsg.ReadTags(&r)
	tags.Each(func(tag uint32, b []byte) {
		if tag == tagDeliveryCompleteCount && len(b) == 4 {
			v.DeliveryCompleteCount = int32(binary.BigEndian.Uint32(b))
		}
	})
	return v, r.Complete()
}
