// Package share owns the rules of share groups (KIP-932): how members come and go, which partitions
// each of them shall read, and which partitions have a state with the share coordinators, without
// which nobody can read them.
//
// It is to share groups what package consumer is to consumer groups, and simpler: as several members
// may have a partition, each has what the target says as soon as it asks.
package share

import (
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// TopicPartition is a partition of a topic.
type TopicPartition = modern.TopicPartition

// Group is one share group as the log has it. The zero value is a group that the log does not
// know. What it points to is never changed, so that a shallow copy is a copy.
type Group struct {
	modern.Epochs
	Members []*Member // sorted by id
	Partitions
}

// Member is one member of a group.
type Member struct {
	ID string
	// Subscription is nil as long as the log has told of the rest only, since its compaction
	// has left a newer record: then it is no member.
	*Subscription
	Current
	Target []TopicPartition // sorted; nil if it never had any
}

// Partitions are the share-partitions of which the share coordinators are to know something. All
// lists are sorted.
//
//	(unknown)    -> Initializing   a member subscribes to the topic, or an operator sets an offset
//	Initializing -> Initialized    the share coordinator has it: it can be assigned
//	Initializing -> (unknown)      it could not; the next heartbeat begins anew
//	Initialized  -> Deleting       an operator deletes the group, or its offsets of the topic
//	Deleting     -> (unknown)      the share coordinator has forgotten it
//	any          -> (unknown)      the topic has been deleted
type Partitions struct {
	Initializing []TopicPartition
	Initialized  []TopicPartition
	Deleting     []meta.TopicID
}

// Replay applies a record of the log. A nil value is a tombstone.
func (g *Group) Replay(k modern.Key, b []byte) error {
	v, err := modern.ParseValue(k, b, newValue)
	if err == nil {
		g.apply(k, v)
	}
	return err
}

// apply replaces what the group has under a key; nil takes it away.
func (g *Group) apply(k modern.Key, v modern.Value) {
	switch k.Type {
	case KeyGroup:
		next := modern.Content[groupValue](v)
		g.Epoch, g.TopicsHash = next.epoch, next.hash
	case KeyTargetEpoch:
		next := modern.Content[modern.TargetEpoch](v)
		g.TargetEpoch, g.TargetTime = next.Epoch, next.Timestamp
	case KeyPartitions:
		g.Partitions = modern.Content[partitionsValue](v).Partitions
	default:
		g.applyMember(k, v)
	}
}

func (g *Group) applyMember(k modern.Key, v modern.Value) {
	i, known := g.search(k.Name)
	m := Member{ID: k.Name}
	if known {
		m = *g.Members[i]
	}
	switch k.Type {
	case KeyMember:
		m.Subscription, _ = v.(*Subscription)
	case KeyTarget:
		m.Target = modern.Content[modern.Target](v)
	case KeyCurrent:
		m.Current = modern.Content[Current](v)
	}
	if known {
		g.Members = slices.Delete(g.Members, i, i+1)
	}
	if m.Subscription != nil || m.Target != nil || !m.Current.isZero() {
		g.Members = slices.Insert(g.Members, i, &m)
	}
}

// IsZero says that the log has nothing about the group any more.
func (g *Group) IsZero() bool {
	return g.Epochs == modern.Epochs{} && len(g.Members) == 0 && g.Partitions.isZero()
}

func (p *Partitions) isZero() bool {
	return len(p.Initializing) == 0 && len(p.Initialized) == 0 && len(p.Deleting) == 0
}

func (g *Group) search(id string) (int, bool) {
	return slices.BinarySearchFunc(g.Members, id, func(m *Member, id string) int { return strings.Compare(m.ID, id) })
}

// Member finds a member, or nil.
func (g *Group) Member(id string) *Member {
	if i, ok := g.search(id); ok && g.Members[i].Subscription != nil {
		return g.Members[i]
	}
	return nil
}

// StateEpoch is that of the states that share-partitions are given now: the group's, which begins with
// the first.
func (g *Group) StateEpoch() int32 { return max(g.Epoch, modern.FirstEpoch) }

// State returns the group's state in the words of Kafka's GroupState.
func (g *Group) State() string {
	if len(g.Members) == 0 {
		return "Empty"
	}
	return "Stable"
}

// AppendTombstones collects what takes all records of the group out of the log.
func (g *Group) AppendTombstones(id string, to *coordinator.Records) {
	for _, t := range [...]modern.KeyType{KeyCurrent, KeyTarget, KeyMember} {
		for _, m := range g.Members {
			to.Delete(modern.Key{Type: t, Group: id, Name: m.ID})
		}
	}
	for _, t := range [...]modern.KeyType{KeyTargetEpoch, KeyPartitions, KeyGroup} {
		to.Delete(modern.Key{Type: t, Group: id})
	}
}

// subscribed returns the names of the topics to which any member subscribes.
func (g *Group) subscribed() []string {
	lists := make([][]string, 0, len(g.Members))
	for _, m := range g.Members {
		if m.Subscription != nil {
			lists = append(lists, m.Topics)
		}
	}
	return modern.Union(lists)
}
