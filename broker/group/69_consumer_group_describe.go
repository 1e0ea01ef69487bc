package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/consumer"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// ConsumerGroupDescribe (key 69, versions 0 and 1): the members of consumer groups, which
// partitions they have and which they shall have (KIP-848). Whoever may not know of one of these
// topics does not see the members. 1 tells which protocol each member speaks (KIP-1099).

// Types of members as version 1 tells them.
const (
	memberClassic  int8 = 0
	memberConsumer int8 = 1
)

// ConsumerGroupDescribe answers at once.
func (m *Manager) ConsumerGroupDescribe(c *step.Context, r *conn.Request) {
	var req kmsg.ConsumerGroupDescribeRequest
	if !m.decode(c, r, &req) {
		return
	}
	resp := kmsg.NewPtrConsumerGroupDescribeResponse()
	for _, id := range req.Groups {
		out := m.describeConsumerGroup(r, id)
		if req.IncludeAuthorizedOperations && out.ErrorCode == errcode.None {
			out.AuthorizedOperations = m.gate.Operations(r.Session, acl.Group, id)
		}
		resp.Groups = append(resp.Groups, out)
	}
	m.responder.Respond(c, r.ID, resp)
}

// errHiddenTopic is for whoever may know of a group but not of all that its members have.
var errHiddenTopic = &modern.Error{Code: errcode.TopicAuthorizationFailed, Message: "The group has described topic(s) that the client is not authorized to describe."}

func (m *Manager) mayDescribe(r *conn.Request, a kmsg.Assignment) bool {
	return !slices.ContainsFunc(a.TopicPartitions, func(t kmsg.AssignmentTopicPartition) bool { return !m.mayTopic(r, acl.Describe, t.Topic) })
}

// toDescribe finds the shard of a modern group that somebody wants to have described. The group is
// there, of whatever kind.
func (m *Manager) toDescribe(r *conn.Request, id, feature string) (*shard, *modern.Error) {
	s, code := m.find(id)
	switch {
	case m.image.FeatureLevel(feature) == 0:
		return nil, &modern.Error{Code: errcode.UnsupportedVersion}
	case !m.mayGroup(r, acl.Describe, id):
		return nil, &modern.Error{Code: errcode.GroupAuthorizationFailed}
	case id == "":
		return nil, &modern.Error{Code: errcode.InvalidGroupID}
	case code != errcode.None:
		return nil, &modern.Error{Code: code}
	case s.groups[id] == nil:
		return nil, modern.Refuse(kerr.GroupIDNotFound, "Group %s not found.", id)
	}
	return s, nil
}

func (m *Manager) describeConsumerGroup(r *conn.Request, id string) kmsg.ConsumerGroupDescribeResponseGroup {
	fail := func(err *modern.Error) kmsg.ConsumerGroupDescribeResponseGroup {
		out := kmsg.NewConsumerGroupDescribeResponseGroup()
		out.Group, out.ErrorCode, out.ErrorMessage = id, err.Code, err.Text()
		return out
	}
	s, err := m.toDescribe(r, id, groupVersion)
	switch {
	case err != nil:
		return fail(err)
	case !s.groups[id].isConsumer():
		return fail(modern.Refuse(kerr.GroupIDNotFound, "Group %s is not a consumer group.", id))
	}
	g := s.store.consumer(id)
	out := kmsg.NewConsumerGroupDescribeResponseGroup()
	out.Group, out.State, out.Epoch, out.AssignmentEpoch = id, g.State(), g.Epoch, g.TargetEpoch
	out.AssignorName = g.Assignor(m.cfg.ConsumerGroups.Assignors)
	for _, mb := range g.Members {
		om := m.describeMember(mb)
		if !m.mayDescribe(r, om.Assignment) || !m.mayDescribe(r, om.TargetAssignment) {
			return fail(errHiddenTopic)
		}
		out.Members = append(out.Members, om)
	}
	return out
}

func (m *Manager) describeMember(mb *consumer.Member) kmsg.ConsumerGroupDescribeResponseGroupMember {
	out := kmsg.NewConsumerGroupDescribeResponseGroupMember()
	out.MemberID, out.InstanceID, out.RackID, out.MemberEpoch = mb.ID, mb.InstanceID, mb.RackID, mb.Epoch
	out.ClientID, out.ClientHost, out.SubscribedTopics, out.SubscribedTopicRegex = mb.ClientID, mb.ClientHost, mb.Topics, &mb.Regex
	out.MemberType = memberConsumer
	if mb.Classic != nil {
		out.MemberType = memberClassic
	}
	out.Assignment, out.TargetAssignment = describeAssignment(m.image, mb.Owned()), describeAssignment(m.image, mb.Target)
	return out
}

// describeAssignment leaves out what was of topics that are no more.
func describeAssignment(image *meta.Image, list []consumer.TopicPartition) kmsg.Assignment {
	a := kmsg.NewAssignment()
	for _, p := range list {
		if n := len(a.TopicPartitions); n == 0 || a.TopicPartitions[n-1].TopicID != p.Topic {
			topic := image.TopicByID(p.Topic)
			if topic == nil {
				continue
			}
			t := kmsg.NewAssignmentTopicPartition()
			t.TopicID, t.Topic = p.Topic, topic.Name
			a.TopicPartitions = append(a.TopicPartitions, t)
		}
		t := &a.TopicPartitions[len(a.TopicPartitions)-1]
		t.Partitions = append(t.Partitions, p.Partition)
	}
	return a
}
