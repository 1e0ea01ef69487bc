package consumer

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Members of a consumer group may speak the classic protocol (KIP-848): a group is migrated while
// it works, one member after the other, in both directions. To the group such a member is like any
// other. Its JoinGroup is a heartbeat that joins, since it says which partitions the member has, and
// its SyncGroup asks for what it was assigned.

// ClassicRequest returns the heartbeat that a JoinGroup is worth. What members tell assignors about
// themselves is in the metadata of each of their protocols.
func ClassicRequest(image *meta.Image, join *kmsg.JoinGroupRequest, id string) (*Request, *Error) {
	m := &ClassicMember{SessionTimeoutMillis: join.SessionTimeoutMillis}
	for _, p := range join.Protocols {
		m.Protocols = append(m.Protocols, ClassicProtocol{p.Name, slices.Clone(p.Metadata)})
	}
	s, err := m.metadata()
	if err != nil {
		return nil, err
	}
	beat := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	beat.Group, beat.MemberID, beat.MemberEpoch, beat.InstanceID = join.Group, id, modern.JoinEpoch, join.InstanceID
	beat.RackID, beat.RebalanceTimeoutMillis = s.Rack, join.RebalanceTimeoutMillis
	beat.SubscribedTopicNames, beat.SubscribedTopicRegex = append([]string{}, s.Topics...), new(string)
	beat.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	for _, owned := range s.OwnedPartitions {
		if t := image.Topic(owned.Topic); t != nil {
			beat.Topics = append(beat.Topics, kmsg.ConsumerGroupHeartbeatRequestTopic{TopicID: t.ID, Partitions: owned.Partitions})
		}
	}
	return &Request{ConsumerGroupHeartbeatRequest: beat, Classic: m}, nil
}

func (m *ClassicMember) metadata() (*kmsg.ConsumerMemberMetadata, *Error) {
	s := kmsg.NewConsumerMemberMetadata()
	if len(m.Protocols) == 0 || s.ReadFrom(m.Protocols[0].Metadata) != nil {
		return nil, modern.Refuse(kerr.InconsistentGroupProtocol, "The metadata of the member's protocols are not those of a consumer.")
	}
	return &s, nil
}

// Agrees says that a member could be in a classic group with all others that speak the classic
// protocol: there is one way of assigning that all of them know.
func (g *Group) Agrees(newcomer *ClassicMember) bool {
	return slices.ContainsFunc(newcomer.Protocols, func(p ClassicProtocol) bool {
		return !slices.ContainsFunc(g.Members, func(m *Member) bool {
			return m.speaksClassic() && !slices.ContainsFunc(m.Classic.Protocols, func(c ClassicProtocol) bool { return c.Name == p.Name })
		})
	})
}

func (m *Member) speaksClassic() bool { return m.Subscription != nil && m.Classic != nil }

// IsClassic says that there are members, and that all of them speak the classic protocol.
func (g *Group) IsClassic() bool {
	return len(g.Members) > 0 && !slices.ContainsFunc(g.Members, func(m *Member) bool { return !m.speaksClassic() })
}

// MustRejoin says that a member that speaks the classic protocol has to join again, since
// there is something for it to give back or to be given.
func (g *Group) MustRejoin(m *Member) bool {
	switch {
	case m.Epoch < g.TargetEpoch, m.State == UnrevokedPartitions:
		return true
	case m.State == UnreleasedPartitions:
		return !slices.ContainsFunc(m.Target, func(p TopicPartition) bool { return !m.holds(p) && g.ownedByOther(m.ID, p) })
	}
	return false
}

// Adopted is a member of a classic group that becomes a consumer group.
type Adopted struct {
	ID string
	Subscription
	Assignment []byte
	Claims     bool // it has what its protocols' metadata say, and not its Assignment any more
}

// Adopt makes the group of what a classic group was in its last generation. Nobody gains or loses
// anything by that.
func (d *Draft) Adopt(env *Env, generation int32, members []Adopted) *Error {
	epoch, assigned := max(generation, modern.FirstEpoch), 0
	for i := range members {
		a := &members[i]
		s, err := a.Classic.metadata()
		if err != nil {
			return modern.Refuse(kerr.GroupIDNotFound, "Cannot upgrade classic group %s to consumer group because the embedded consumer protocol is malformed.", d.ID)
		}
		has, err := d.adoptAssignment(env.Image, a.Assignment)
		if err != nil {
			return err
		}
		if a.Claims {
			has = has[:0]
			for _, owned := range s.OwnedPartitions {
				has = appendPartitions(has, env.Image, owned.Topic, owned.Partitions)
			}
			slices.SortFunc(has, TopicPartition.Compare)
			has = slices.Compact(has)
		}
		assigned += len(has)
		a.Topics, a.RackID = modern.Sorted(s.Topics), s.Rack
		target, current := modern.Target(has), Current{Epoch: epoch, PreviousEpoch: epoch}
		for _, p := range has {
			current.Assigned = append(current.Assigned, Held{p, epoch})
		}
		d.put(KeyMember, a.ID, &a.Subscription)
		d.put(KeyTarget, a.ID, &target)
		d.put(KeyCurrent, a.ID, &current)
	}
	topics := d.readTopics()
	for _, name := range topics {
		if t := env.Image.Topic(name); t != nil {
			assigned -= len(t.Partitions)
		}
	}
	was := &groupValue{epoch: epoch, hash: env.Hash(topics)}
	if assigned < 0 {
		was.hash = 0 // it was in a rebalance: another assignment is due, also if nobody but a static member has come back
	}
	d.put(KeyGroup, "", was)
	d.put(KeyTargetEpoch, "", &modern.TargetEpoch{Epoch: epoch})
	return nil
}

func (d *Draft) adoptAssignment(image *meta.Image, b []byte) ([]TopicPartition, *Error) {
	has := []TopicPartition{}
	a := kmsg.NewConsumerMemberAssignment()
	switch {
	case len(b) == 0:
		return has, nil
	case a.ReadFrom(b) != nil:
		return nil, modern.Refuse(kerr.GroupIDNotFound, "Cannot upgrade classic group %s to consumer group because the embedded consumer protocol is malformed.", d.ID)
	case len(a.UserData) > 0: // which would be lost
		return nil, modern.Refuse(kerr.GroupIDNotFound, "Cannot upgrade classic group %s to consumer group because an unsupported custom assignor is in use.", d.ID)
	}
	for _, owned := range a.Topics {
		has = appendPartitions(has, image, owned.Topic, owned.Partitions)
	}
	slices.SortFunc(has, TopicPartition.Compare)
	return has, nil
}

func appendPartitions(list []TopicPartition, image *meta.Image, topic string, partitions []int32) []TopicPartition {
	if t := image.Topic(topic); t != nil {
		for _, p := range partitions {
			list = append(list, TopicPartition{Topic: t.ID, Partition: p})
		}
	}
	return list
}

// Assignment is a list of partitions as the member hears of it, in the version in which it has told
// of itself.
func (m *ClassicMember) Assignment(image *meta.Image, list []TopicPartition) []byte {
	a := kmsg.NewConsumerMemberAssignment()
	if s, err := m.metadata(); err == nil {
		a.Version = s.Version
	}
	for len(list) > 0 {
		n := modern.SameTopic(list, modern.Plain)
		if topic := image.TopicByID(list[0].Topic); topic != nil {
			t := kmsg.NewConsumerMemberAssignmentTopic()
			t.Topic = topic.Name
			for _, p := range list[:n] {
				t.Partitions = append(t.Partitions, p.Partition)
			}
			a.Topics = append(a.Topics, t)
		}
		list = list[n:]
	}
	return a.AppendTo(nil)
}
