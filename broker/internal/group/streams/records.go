package streams

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/group/assignor"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
)

// The types of keys that streams groups have. An own record each have the group, a member's
// subscription, target and current assignment, and the topology.
const (
	KeyGroup       modern.KeyType = 17
	KeyMember      modern.KeyType = 19
	KeyTargetEpoch modern.KeyType = 20
	KeyTarget      modern.KeyType = 21
	KeyCurrent     modern.KeyType = 22
	KeyTopology    modern.KeyType = 23
)

// Known tells whether a type of key is one of a streams group.
func Known(t modern.KeyType) bool { return t == KeyGroup || t >= KeyMember && t <= KeyTopology }

// newValue returns an empty value for a type of key.
func newValue(t modern.KeyType) modern.Value {
	switch t {
	case KeyGroup:
		return new(metadata)
	case KeyMember:
		return new(Subscription)
	case KeyTargetEpoch:
		return new(modern.TargetEpoch)
	case KeyTarget:
		return new(target)
	case KeyCurrent:
		return new(Current)
	}
	return new(Topology)
}

// noEpoch stands for a topology's that there is not.
const noEpoch int32 = -1

// metadata is StreamsGroupMetadataValue.
type metadata struct {
	epoch int32
	hash  int64 // of the topics; 0 if there are none
	Basis
}

// Basis is on what the last epoch rests, besides members and topics.
type Basis struct {
	ValidatedEpoch int32       // of the topology for which there are all topics, or noEpoch
	Settings       []config.KV // the assignor's, sorted by name
	// descriptions are the epochs of the topology's description that a plugin of Apache Kafka's has
	// stored, and refused (KIP-1331). They are kept for it.
	descriptions [2]int32
}

// firstBasis is that of a group that nobody has joined yet.
var firstBasis = Basis{ValidatedEpoch: noEpoch, descriptions: [2]int32{noEpoch, noEpoch}}

// Tags of the metadata.
const (
	tagValidatedEpoch uint32 = iota
	tagSettings
	tagDescriptions // and the next
)

// AppendTo implements modern.Value, as those of all values.
func (v *metadata) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt64(kbin.AppendInt32(kbin.AppendInt16(dst, modern.ValueVersion), v.epoch), v.hash)
	n, tags := byte(1), []byte(nil)
	epoch := func(tag uint32, epoch int32) {
		if epoch != noEpoch {
			n, tags = n+1, modern.AppendTagged(tags, tag, kbin.AppendInt32(nil, epoch))
		}
	}
	epoch(tagValidatedEpoch, v.ValidatedEpoch)
	tags = modern.AppendTagged(tags, tagSettings, appendPairs(nil, v.Settings))
	for i, e := range v.descriptions {
		epoch(tagDescriptions+uint32(i), e)
	}
	return append(append(dst, n), tags...)
}

// Read implements modern.Value, as those of all values.
func (v *metadata) Read(r *kbin.Reader) {
	v.epoch, v.hash, v.Basis = r.Int32(), r.Int64(), firstBasis
	modern.ReadTags(r, func(tag uint32, r *kbin.Reader) {
		switch tag {
		case tagValidatedEpoch:
			v.ValidatedEpoch = r.Int32()
		case tagSettings:
			v.Settings = readPairs(r)
		case tagDescriptions, tagDescriptions + 1:
			v.descriptions[tag-tagDescriptions] = r.Int32()
		}
	})
}

func appendPairs(dst []byte, list []config.KV) []byte {
	dst = kbin.AppendCompactArrayLen(dst, len(list))
	for _, kv := range list {
		dst = append(kbin.AppendCompactString(kbin.AppendCompactString(dst, kv.Name), kv.Value), 0)
	}
	return dst
}

func readPairs(r *kbin.Reader) (list []config.KV) {
	for range r.CompactArrayLen() {
		list = append(list, config.KV{Name: r.CompactString(), Value: r.CompactString()})
		modern.ReadTags(r, nil)
	}
	return list
}

// Subscription is what a member says of itself: StreamsGroupMemberMetadataValue.
type Subscription struct {
	InstanceID             *string // nil for a dynamic member
	RackID                 *string
	ClientID               string
	ClientHost             string // as Java prints an address, with a slash before it
	RebalanceTimeoutMillis int32
	TopologyEpoch          int32
	ProcessID              string
	Endpoint               *Endpoint // nil if others cannot ask it
	Tags                   []config.KV
}

// Endpoint is where an application answers queries for its state.
type Endpoint struct {
	Host string
	Port uint16
}

// AppendTo implements modern.Value.
func (v *Subscription) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt16(dst, modern.ValueVersion)
	dst = kbin.AppendCompactNullableString(kbin.AppendCompactNullableString(dst, v.InstanceID), v.RackID)
	dst = kbin.AppendCompactString(kbin.AppendCompactString(dst, v.ClientID), v.ClientHost)
	dst = kbin.AppendInt32(kbin.AppendInt32(dst, v.RebalanceTimeoutMillis), v.TopologyEpoch)
	dst = kbin.AppendCompactString(dst, v.ProcessID)
	if v.Endpoint == nil {
		dst = kbin.AppendInt8(dst, -1)
	} else {
		dst = append(kbin.AppendUint16(kbin.AppendCompactString(append(dst, 1), v.Endpoint.Host), v.Endpoint.Port), 0)
	}
	return append(appendPairs(dst, v.Tags), 0)
}

// Read implements modern.Value.
func (v *Subscription) Read(r *kbin.Reader) {
	v.InstanceID, v.RackID = r.CompactNullableString(), r.CompactNullableString()
	v.ClientID, v.ClientHost = r.CompactString(), r.CompactString()
	v.RebalanceTimeoutMillis, v.TopologyEpoch, v.ProcessID = r.Int32(), r.Int32(), r.CompactString()
	if r.Int8() > 0 {
		v.Endpoint = &Endpoint{r.CompactString(), r.Uint16()}
		modern.ReadTags(r, nil)
	}
	v.Tags = readPairs(r)
	modern.ReadTags(r, nil)
}

// Current is what a member has, or is to give back: StreamsGroupCurrentMemberAssignmentValue.
type Current struct {
	Epoch         int32
	PreviousEpoch int32 // with which it may come if it has not heard of Epoch
	State         MemberState
	Assigned      []Held // sorted
	Revoking      []Held // sorted; it has them until it says that it does not
}

// AppendTo implements modern.Value.
func (v *Current) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt16(dst, modern.ValueVersion)
	dst = kbin.AppendInt8(kbin.AppendInt32(kbin.AppendInt32(dst, v.Epoch), v.PreviousEpoch), int8(v.State))
	return append(appendTasks(appendTasks(dst, v.Assigned, true), v.Revoking, true), 0)
}

// Read implements modern.Value.
func (v *Current) Read(r *kbin.Reader) {
	v.Epoch, v.PreviousEpoch, v.State = r.Int32(), r.Int32(), MemberState(r.Int8())
	v.Assigned, v.Revoking = readTasks(r, v.Epoch), readTasks(r, v.Epoch)
	modern.ReadTags(r, nil)
}

func (v *Current) isZero() bool {
	return v.Epoch == 0 && v.PreviousEpoch == 0 && v.State == 0 && len(v.Assigned) == 0 && len(v.Revoking) == 0
}

// target is StreamsGroupTargetAssignmentMemberValue. It is sorted.
type target []Task

// AppendTo implements modern.Value.
func (v *target) AppendTo(dst []byte) []byte {
	list := make([]Held, len(*v))
	for i, t := range *v {
		list[i].Task = t
	}
	return append(appendTasks(kbin.AppendInt16(dst, modern.ValueVersion), list, false), 0)
}

// Read implements modern.Value.
func (v *target) Read(r *kbin.Reader) {
	*v = target{}
	for _, h := range readTasks(r, 0) {
		*v = append(*v, h.Task)
	}
	modern.ReadTags(r, nil)
}

// tagHeldEpochs is in what a list of tasks has of a subtopology (KIP-1251).
const tagHeldEpochs uint32 = 0

// appendTasks appends a list for each role, subtopology by subtopology.
func appendTasks(dst []byte, list []Held, epochs bool) []byte {
	for role := range Warmup + 1 {
		n := 0
		for i, h := range list {
			if h.Role == role && (i == 0 || h.Role != list[i-1].Role || h.Subtopology != list[i-1].Subtopology) {
				n++
			}
		}
		dst = kbin.AppendCompactArrayLen(dst, n)
		for len(list) > 0 && list[0].Role == role {
			part := ofSubtopology(list)
			dst, list = appendPartitions(dst, part, epochs && role == Active), list[len(part):]
		}
	}
	return dst
}

// ofSubtopology returns the beginning of a list that has the role and the subtopology of its first task.
func ofSubtopology(list []Held) []Held {
	first := list[0]
	n := slices.IndexFunc(list, func(h Held) bool { return h.Role != first.Role || h.Subtopology != first.Subtopology })
	if n < 0 {
		return list
	}
	return list[:n]
}

func appendPartitions(dst []byte, list []Held, epochs bool) []byte {
	dst = kbin.AppendCompactArrayLen(kbin.AppendCompactString(dst, list[0].Subtopology), len(list))
	since := kbin.AppendCompactArrayLen(nil, len(list))
	for _, h := range list {
		dst, since = kbin.AppendInt32(dst, h.Partition), kbin.AppendInt32(since, h.Epoch)
	}
	if !epochs {
		return append(dst, 0)
	}
	return modern.AppendTagged(append(dst, 1), tagHeldEpochs, since)
}

// readTasks reads what appendTasks appends. Who wrote no epochs knew that of the member only.
func readTasks(r *kbin.Reader, epoch int32) (list []Held) {
	for role := range Warmup + 1 {
		for range r.CompactArrayLen() {
			subtopology, from := r.CompactString(), len(list)
			for range r.CompactArrayLen() {
				h := Held{Task: Task{role, assignor.Task{Subtopology: subtopology, Partition: r.Int32()}}}
				if role == Active {
					h.Epoch = max(epoch, 0)
				}
				list = append(list, h)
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
	}
	slices.SortFunc(list, func(a, b Held) int { return a.Compare(b.Task) })
	return list
}
