package group

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/streams"
)

// What invariants and tools see of the coordinator. All of it is copied.

// The types of groups, in Kafka's words.
const (
	classicType  = "classic"
	consumerType = "consumer"
	shareType    = "share"   // also of the protocol
	streamsType  = "streams" // also of the protocol
)

// View is one group.
type View struct {
	ID           string
	Type         string // "classic", "consumer", "share" or "streams"
	State        string // as ListGroups says it
	Generation   int32  // of another than a classic group its epoch
	ProtocolType string
	Protocol     string // empty if none is chosen; of another than a classic group its assignor
	Leader       string // member id; empty if there is none
	Members      []MemberView
}

// MemberView is one member of a group.
type MemberView struct {
	ID         string
	InstanceID string // empty for a dynamic member
	ClientID   string
	// Assignment is what a classic leader sent; nil before it is in the log. What a member of
	// another group has is in the same form.
	Assignment []byte
}

// Owner is one partition that a member of a consumer group is assigned.
type Owner struct {
	Topic     string
	Partition int32
	Member    string
}

// Committed is one committed offset, below the high watermark.
type Committed struct {
	Topic       string
	Partition   int32
	Offset      int64
	LeaderEpoch int32
	Metadata    string
	Timestamp   int64 // wall clock of the commit, in milliseconds
}

// Shard is one partition of __consumer_offsets that this broker coordinates.
type Shard struct {
	Partition int32
	State     coordinator.State
}

// Shards returns the shards led here, in the order of their partitions.
func (m *Manager) Shards() []Shard {
	var list []Shard
	for _, index := range m.runtime.Shards(nil) {
		state, _ := m.runtime.State(index)
		list = append(list, Shard{index, state})
	}
	return list
}

// Groups returns the groups of all active shards, sorted by id.
func (m *Manager) Groups() []View {
	var list []View
	for _, index := range m.runtime.Shards(nil) {
		if m.runtime.Check(index) != errcode.None {
			continue
		}
		s := m.shards[index]
		for _, g := range s.sorted() {
			if g.modern != nil && len(g.members) == 0 && s.store.groups[g.id] == nil {
				continue // its first member is not in the log yet
			}
			list = append(list, m.view(g))
		}
	}
	slices.SortFunc(list, func(a, b View) int { return cmp.Compare(a.ID, b.ID) })
	return list
}

// Group returns one group of an active shard; false if there is none.
func (m *Manager) Group(id string) (View, bool) {
	s, code := m.find(id)
	if code != errcode.None || s.groups[id] == nil {
		return View{}, false
	}
	return m.view(s.groups[id]), true
}

// Offsets returns what a group of an active shard has committed, sorted by topic
// and partition.
func (m *Manager) Offsets(id string) []Committed {
	s, code := m.find(id)
	if code != errcode.None {
		return nil
	}
	var list []Committed
	for _, at := range s.store.partitions(id) {
		if e, ok := m.offset(s, id, at); ok {
			list = append(list, Committed{at.topic, at.partition, e.offset, e.leaderEpoch, e.metadata, e.timestamp})
		}
	}
	return list
}

func (m *Manager) view(g *group) View {
	switch {
	case g.isConsumer():
		return m.consumerView(g)
	case g.isShare() && g.shard.store.groups[g.id] != nil:
		return m.shareView(g)
	case g.isStreams() && g.shard.store.groups[g.id] != nil:
		return m.streamsView(g)
	}
	v := View{
		ID: g.id, Type: classicType, State: g.state.String(), Generation: g.generation, ProtocolType: g.protocolType,
		Protocol: g.protocolName(), Leader: g.leader,
	}
	for _, mb := range g.members {
		out := MemberView{ID: mb.id, ClientID: mb.clientID, Assignment: bytes.Clone(mb.assignment)}
		if mb.instance != nil {
			out.InstanceID = *mb.instance
		}
		v.Members = append(v.Members, out)
	}
	return v
}

func (m *Manager) consumerView(g *group) View {
	known := g.shard.store.consumer(g.id)
	v := View{
		ID: g.id, Type: consumerType, State: known.State(), Generation: known.Epoch, ProtocolType: consumerProtocol,
		Protocol: known.Assignor(m.cfg.ConsumerGroups.Assignors),
	}
	for _, mb := range known.Members {
		out := MemberView{ID: mb.ID, ClientID: mb.ClientID}
		if mb.InstanceID != nil {
			out.InstanceID = *mb.InstanceID
		}
		out.Assignment = m.classicAssignment(mb.Owned())
		v.Members = append(v.Members, out)
	}
	return v
}

func (m *Manager) shareView(g *group) View {
	known := g.shard.store.share(g.id)
	v := View{ID: g.id, Type: shareType, State: known.State(), Generation: known.Epoch, ProtocolType: shareType, Protocol: m.cfg.ShareGroups.Assignors[0]}
	for _, mb := range known.Members {
		v.Members = append(v.Members, MemberView{ID: mb.ID, ClientID: mb.ClientID, Assignment: m.classicAssignment(mb.Assigned)})
	}
	return v
}

// streamsView has of each member what its active tasks read.
func (m *Manager) streamsView(g *group) View {
	known := g.shard.store.streams(g.id)
	v := View{ID: g.id, Type: streamsType, State: known.State(), Generation: known.Epoch, ProtocolType: streamsType, Protocol: m.cfg.StreamsGroups.Assignors[0]}
	for _, mb := range known.Members {
		out := MemberView{ID: mb.ID}
		if mb.Subscription != nil {
			out.ClientID = mb.ClientID
		}
		a := kmsg.NewConsumerMemberAssignment()
		if known.Topology != nil {
			for _, t := range known.Topology.Partitions(m.image, mb.Assigned, func(r streams.Role) bool { return r == streams.Active }) {
				a.Topics = append(a.Topics, kmsg.ConsumerMemberAssignmentTopic{Topic: t.Topic, Partitions: t.Partitions})
			}
		}
		out.Assignment = a.AppendTo(nil)
		v.Members = append(v.Members, out)
	}
	return v
}

// classicAssignment is a list of partitions as leaders of classic groups send it.
func (m *Manager) classicAssignment(list []modern.TopicPartition) []byte {
	a := kmsg.NewConsumerMemberAssignment()
	for _, owned := range describeAssignment(m.image, list).TopicPartitions {
		t := kmsg.NewConsumerMemberAssignmentTopic()
		t.Topic, t.Partitions = owned.Topic, owned.Partitions
		a.Topics = append(a.Topics, t)
	}
	return a.AppendTo(nil)
}

// Owners reads the assignments of a group of protocol type "consumer", sorted by
// topic and partition. An assignment that cannot be read is an error: the
// group's leader wrote it, the coordinator only passed it on.
func (v *View) Owners() ([]Owner, error) {
	var list []Owner
	for _, mb := range v.Members {
		if len(mb.Assignment) == 0 {
			continue
		}
		var a kmsg.ConsumerMemberAssignment
		if err := a.ReadFrom(mb.Assignment); err != nil {
			return nil, err
		}
		for _, t := range a.Topics {
			for _, p := range t.Partitions {
				list = append(list, Owner{t.Topic, p, mb.ID})
			}
		}
	}
	slices.SortFunc(list, func(a, b Owner) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition), cmp.Compare(a.Member, b.Member))
	})
	return list, nil
}
