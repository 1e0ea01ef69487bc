package consumer

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"

	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// KeyType is the type of a key in __consumer_offsets.
type KeyType = modern.KeyType

// The types that consumer groups have. An own record each have the group, a member's
// subscription, target and current assignment, and a regular expression.
const (
	KeyGroup         KeyType = 3
	KeyTopics        KeyType = 4 // before 4.1; only ever deleted by now (KIP-1101)
	KeyMember        KeyType = 5
	KeyTargetEpoch   KeyType = 6
	KeyTarget        KeyType = 7
	KeyCurrent       KeyType = 8
	KeyRegex         KeyType = 16
	tagMetadataHash  uint32  = 0 // of a group
	tagClassicMember uint32  = 0 // of a member
	tagHeldEpochs    uint32  = 0 // of a topic in a current assignment (KIP-1251)
)

// Key is the key of a record.
type Key = modern.Key

// Known tells whether a type of key is one of a consumer group.
func Known(t KeyType) bool { return t >= KeyGroup && t <= KeyCurrent || t == KeyRegex }

// newValue returns an empty value for a type of key.
func newValue(t KeyType) modern.Value {
	switch t {
	case KeyGroup:
		return new(groupValue)
	case KeyMember:
		return new(Subscription)
	case KeyTargetEpoch:
		return new(modern.TargetEpoch)
	case KeyTarget:
		return new(modern.Target)
	case KeyCurrent:
		return new(Current)
	}
	return new(Resolved)
}

// groupValue is ConsumerGroupMetadataValue.
type groupValue struct {
	epoch int32
	hash  int64 // of the topics; 0 if there are none
}

// AppendTo implements modern.Value, as those of all values.
func (v *groupValue) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt32(kbin.AppendInt16(dst, modern.ValueVersion), v.epoch)
	return modern.AppendTaggedInt64(dst, tagMetadataHash, v.hash)
}

// Read implements modern.Value.
func (v *groupValue) Read(r *kbin.Reader) {
	v.epoch = r.Int32()
	modern.ReadTags(r, func(tag uint32, r *kbin.Reader) {
		if tag == tagMetadataHash {
			v.hash = r.Int64()
		}
	})
}

// Subscription is what a member says of itself: ConsumerGroupMemberMetadataValue.
type Subscription struct {
	InstanceID             *string // nil for a dynamic member
	RackID                 *string
	ClientID               string
	ClientHost             string   // as Java prints an address, with a slash before it
	Topics                 []string // sorted
	Regex                  string   // empty if there is none
	RebalanceTimeoutMillis int32
	Assignor               *string        // nil: whatever the group has
	Classic                *ClassicMember // nil if the member speaks the consumer protocol
}

// ClassicMember is what a member has that speaks the classic protocol in a consumer group.
type ClassicMember struct {
	SessionTimeoutMillis int32
	Protocols            []ClassicProtocol // in the order of its preference
}

// ClassicProtocol is one way of assigning that such a member knows.
type ClassicProtocol struct {
	Name     string
	Metadata []byte
}

// AppendTo implements modern.Value.
func (v *Subscription) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt16(dst, modern.ValueVersion)
	dst = kbin.AppendCompactNullableString(dst, v.InstanceID)
	dst = kbin.AppendCompactNullableString(dst, v.RackID)
	dst = kbin.AppendCompactString(dst, v.ClientID)
	dst = kbin.AppendCompactString(dst, v.ClientHost)
	dst = modern.AppendStrings(dst, v.Topics)
	dst = kbin.AppendCompactString(dst, v.Regex)
	dst = kbin.AppendInt32(dst, v.RebalanceTimeoutMillis)
	dst = kbin.AppendCompactNullableString(dst, v.Assignor)
	if v.Classic == nil {
		return append(dst, 0)
	}
	return modern.AppendTagged(append(dst, 1), tagClassicMember, v.Classic.appendTo(nil))
}

// appendTo begins as a nullable struct does that is there.
func (m *ClassicMember) appendTo(dst []byte) []byte {
	dst = kbin.AppendInt32(append(dst, 1), m.SessionTimeoutMillis)
	dst = kbin.AppendCompactArrayLen(dst, len(m.Protocols))
	for _, p := range m.Protocols {
		dst = append(kbin.AppendCompactBytes(kbin.AppendCompactString(dst, p.Name), p.Metadata), 0)
	}
	return append(dst, 0)
}

// Read implements modern.Value.
func (v *Subscription) Read(r *kbin.Reader) {
	v.InstanceID, v.RackID = r.CompactNullableString(), r.CompactNullableString()
	v.ClientID, v.ClientHost = r.CompactString(), r.CompactString()
	v.Topics = modern.ReadStrings(r)
	if regex := r.CompactNullableString(); regex != nil {
		v.Regex = *regex
	}
	v.RebalanceTimeoutMillis, v.Assignor = r.Int32(), r.CompactNullableString()
	modern.ReadTags(r, func(tag uint32, r *kbin.Reader) {
		if tag == tagClassicMember && r.Int8() > 0 {
			v.Classic = readClassicMember(r)
		}
	})
}

func readClassicMember(r *kbin.Reader) *ClassicMember {
	m := &ClassicMember{SessionTimeoutMillis: r.Int32()}
	for range r.CompactArrayLen() {
		m.Protocols = append(m.Protocols, ClassicProtocol{r.CompactString(), slices.Clone(r.CompactBytes())})
		modern.ReadTags(r, nil)
	}
	modern.ReadTags(r, nil)
	return m
}

// Current is what a member has, or is to give back: ConsumerGroupCurrentMemberAssignmentValue.
type Current struct {
	Epoch         int32
	PreviousEpoch int32 // with which it may come if it has not heard of Epoch
	State         MemberState
	Assigned      []Held // sorted
	Revoking      []Held // sorted; it owns them until it says that it does not
}

// Held is a partition that a member owns, since Epoch.
type Held struct {
	TopicPartition
	Epoch int32
}

func (h Held) at() TopicPartition { return h.TopicPartition }

// AppendTo implements modern.Value.
func (v *Current) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt16(dst, modern.ValueVersion)
	dst = kbin.AppendInt8(kbin.AppendInt32(kbin.AppendInt32(dst, v.Epoch), v.PreviousEpoch), int8(v.State))
	return append(appendHeld(appendHeld(dst, v.Assigned), v.Revoking), 0)
}

func appendHeld(dst []byte, held []Held) []byte {
	dst = kbin.AppendCompactArrayLen(dst, modern.CountTopics(held, Held.at))
	for len(held) > 0 {
		n := modern.SameTopic(held, Held.at)
		dst = append(modern.AppendPartitions(dst, held[:n], Held.at), 1)
		epochs := kbin.AppendCompactArrayLen(nil, n)
		for _, h := range held[:n] {
			epochs = kbin.AppendInt32(epochs, h.Epoch)
		}
		dst, held = modern.AppendTagged(dst, tagHeldEpochs, epochs), held[n:]
	}
	return dst
}

// Read implements modern.Value.
func (v *Current) Read(r *kbin.Reader) {
	v.Epoch, v.PreviousEpoch, v.State = r.Int32(), r.Int32(), MemberState(r.Int8())
	v.Assigned, v.Revoking = readHeld(r, v.Epoch), readHeld(r, v.Epoch)
	modern.ReadTags(r, nil)
}

// readHeld reads partitions that a member has. Before 4.3 nobody wrote since when; the member's
// epoch is the latest that it can be.
func readHeld(r *kbin.Reader, epoch int32) (list []Held) {
	for range r.CompactArrayLen() {
		topic, from := meta.TopicID(r.Uuid()), len(list)
		for range r.CompactArrayLen() {
			list = append(list, Held{TopicPartition{Topic: topic, Partition: r.Int32()}, max(epoch, 0)})
		}
		modern.ReadTags(r, func(tag uint32, r *kbin.Reader) {
			if tag != tagHeldEpochs {
				return
			}
			if n := int(r.CompactArrayLen()); n == len(list)-from {
				for i := range n {
					list[from+i].Epoch = r.Int32()
				}
			}
		})
	}
	slices.SortFunc(list, func(a, b Held) int { return a.Compare(b.TopicPartition) })
	return list
}

// Resolved is what a regular expression stands for: ConsumerGroupRegularExpressionValue.
type Resolved struct {
	Topics    []string // sorted
	Version   int64    // offset of the metadata that was looked at
	Timestamp int64    // wall clock, in milliseconds
}

// AppendTo implements modern.Value.
func (v *Resolved) AppendTo(dst []byte) []byte {
	dst = modern.AppendStrings(kbin.AppendInt16(dst, modern.ValueVersion), v.Topics)
	return append(kbin.AppendInt64(kbin.AppendInt64(dst, v.Version), v.Timestamp), 0)
}

// Read implements modern.Value.
func (v *Resolved) Read(r *kbin.Reader) {
	v.Topics, v.Version, v.Timestamp = modern.ReadStrings(r), r.Int64(), r.Int64()
	modern.ReadTags(r, nil)
}
