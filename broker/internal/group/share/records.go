package share

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"

	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// The types of keys that share groups have. An own record each have the group, a member's
// subscription, target and current assignment, and the share-partitions.
const (
	KeyMember      modern.KeyType = 10
	KeyGroup       modern.KeyType = 11
	KeyTargetEpoch modern.KeyType = 12
	KeyTarget      modern.KeyType = 13
	KeyCurrent     modern.KeyType = 14
	KeyPartitions  modern.KeyType = 15
)

// Known tells whether a type of key is one of a share group.
func Known(t modern.KeyType) bool { return t >= KeyMember && t <= KeyPartitions }

// newValue returns an empty value for a type of key.
func newValue(t modern.KeyType) modern.Value {
	switch t {
	case KeyMember:
		return new(Subscription)
	case KeyGroup:
		return new(groupValue)
	case KeyTargetEpoch:
		return new(modern.TargetEpoch)
	case KeyTarget:
		return new(modern.Target)
	case KeyCurrent:
		return new(Current)
	}
	return new(partitionsValue)
}

// groupValue is ShareGroupMetadataValue.
type groupValue struct {
	epoch int32
	hash  int64 // of the topics; 0 if there are none
}

// AppendTo implements modern.Value, as those of all values.
func (v *groupValue) AppendTo(dst []byte) []byte {
	return append(kbin.AppendInt64(kbin.AppendInt32(kbin.AppendInt16(dst, modern.ValueVersion), v.epoch), v.hash), 0)
}

// Read implements modern.Value, as those of all values.
func (v *groupValue) Read(r *kbin.Reader) {
	v.epoch, v.hash = r.Int32(), r.Int64()
	modern.ReadTags(r, nil)
}

// Subscription is what a member says of itself: ShareGroupMemberMetadataValue.
type Subscription struct {
	RackID     *string
	ClientID   string
	ClientHost string   // as Java prints an address, with a slash before it
	Topics     []string // sorted
}

// AppendTo implements modern.Value.
func (v *Subscription) AppendTo(dst []byte) []byte {
	dst = kbin.AppendCompactNullableString(kbin.AppendInt16(dst, modern.ValueVersion), v.RackID)
	dst = kbin.AppendCompactString(kbin.AppendCompactString(dst, v.ClientID), v.ClientHost)
	return append(modern.AppendStrings(dst, v.Topics), 0)
}

// Read implements modern.Value.
func (v *Subscription) Read(r *kbin.Reader) {
	v.RackID, v.ClientID, v.ClientHost = r.CompactNullableString(), r.CompactString(), r.CompactString()
	v.Topics = modern.Sorted(modern.ReadStrings(r))
	modern.ReadTags(r, nil)
}

// Current is what a member has: ShareGroupCurrentMemberAssignmentValue.
type Current struct {
	Epoch         int32
	PreviousEpoch int32 // with which it may come if it has not heard of Epoch
	Assigned      []TopicPartition
}

// stable is the only state that members of share groups have.
const stable int8 = 0

// AppendTo implements modern.Value.
func (v *Current) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt32(kbin.AppendInt32(kbin.AppendInt16(dst, modern.ValueVersion), v.Epoch), v.PreviousEpoch)
	return append(modern.AppendTopics(kbin.AppendInt8(dst, stable), v.Assigned), 0)
}

// Read implements modern.Value.
func (v *Current) Read(r *kbin.Reader) {
	v.Epoch, v.PreviousEpoch = r.Int32(), r.Int32()
	r.Int8()
	v.Assigned = modern.ReadTopics(r)
	modern.ReadTags(r, nil)
}

func (v *Current) isZero() bool { return v.Epoch == 0 && v.PreviousEpoch == 0 && len(v.Assigned) == 0 }

// partitionsValue is ShareGroupStatePartitionMetadataValue. It also tells the names of topics, which
// are those of the metadata at the time.
type partitionsValue struct {
	Partitions
	image *meta.Image // to write it
}

// unknownTopic is the name of a topic that is no more.
const unknownTopic = "<UNKNOWN>"

func (v *partitionsValue) appendTopic(dst []byte, id meta.TopicID) []byte {
	name := unknownTopic
	if t := v.image.TopicByID(id); t != nil {
		name = t.Name
	}
	return kbin.AppendCompactString(kbin.AppendUuid(dst, id), name)
}

// AppendTo implements modern.Value.
func (v *partitionsValue) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt16(dst, modern.ValueVersion)
	for _, list := range [...][]TopicPartition{v.Initializing, v.Initialized} {
		dst = kbin.AppendCompactArrayLen(dst, modern.CountTopics(list, modern.Plain))
		for len(list) > 0 {
			n := modern.SameTopic(list, modern.Plain)
			dst = kbin.AppendCompactArrayLen(v.appendTopic(dst, list[0].Topic), n)
			for _, p := range list[:n] {
				dst = kbin.AppendInt32(dst, p.Partition)
			}
			dst, list = append(dst, 0), list[n:]
		}
	}
	dst = kbin.AppendCompactArrayLen(dst, len(v.Deleting))
	for _, id := range v.Deleting {
		dst = append(v.appendTopic(dst, id), 0)
	}
	return append(dst, 0)
}

// Read implements modern.Value.
func (v *partitionsValue) Read(r *kbin.Reader) {
	for _, list := range [...]*[]TopicPartition{&v.Initializing, &v.Initialized} {
		for range r.CompactArrayLen() {
			topic := meta.TopicID(r.Uuid())
			r.CompactString()
			for range r.CompactArrayLen() {
				*list = append(*list, TopicPartition{Topic: topic, Partition: r.Int32()})
			}
			modern.ReadTags(r, nil)
		}
		slices.SortFunc(*list, TopicPartition.Compare)
	}
	for range r.CompactArrayLen() {
		v.Deleting = append(v.Deleting, r.Uuid())
		r.CompactString()
		modern.ReadTags(r, nil)
	}
	slices.SortFunc(v.Deleting, meta.TopicID.Compare)
	modern.ReadTags(r, nil)
}
