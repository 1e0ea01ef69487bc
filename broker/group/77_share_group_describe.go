package group

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
)

// ShareGroupDescribe (key 77, version 1): the members of share groups and which partitions they have
// (KIP-932). Whoever may not know of one of these topics does not see the members.

// ShareGroupDescribe answers at once.
func (m *Manager) ShareGroupDescribe(c *step.Context, r *conn.Request) {
	var req kmsg.ShareGroupDescribeRequest
	if !m.decode(c, r, &req) {
		return
	}
	resp := kmsg.NewPtrShareGroupDescribeResponse()
	for _, id := range req.GroupIDs {
		out := m.describeShareGroup(r, id)
		if req.IncludeAuthorizedOperations && out.ErrorCode == errcode.None {
			out.AuthorizedOperations = m.gate.Operations(r.Session, acl.Group, id)
		}
		resp.Groups = append(resp.Groups, out)
	}
	m.responder.Respond(c, r.ID, resp)
}

func (m *Manager) describeShareGroup(r *conn.Request, id string) kmsg.ShareGroupDescribeResponseGroup {
	fail := func(err *modern.Error) kmsg.ShareGroupDescribeResponseGroup {
		out := kmsg.NewShareGroupDescribeResponseGroup()
		out.GroupID, out.ErrorCode, out.ErrorMessage = id, err.Code, err.Text()
		return out
	}
	s, err := m.toDescribe(r, id, config.ShareVersion)
	switch {
	case err != nil:
		return fail(err)
	case s.store.groups[id] == nil || s.store.groups[id].share == nil:
		return fail(notShare(id))
	}
	g := s.store.share(id)
	out := kmsg.NewShareGroupDescribeResponseGroup()
	out.GroupID, out.GroupState, out.GroupEpoch, out.AssignmentEpoch = id, g.State(), g.StateEpoch(), max(g.TargetEpoch, modern.FirstEpoch)
	out.Assignor = m.cfg.ShareGroups.Assignors[0]
	for _, mb := range g.Members {
		om := kmsg.NewShareGroupDescribeResponseGroupMember()
		om.MemberID, om.RackID, om.MemberEpoch, om.ClientID, om.ClientHost = mb.ID, mb.RackID, mb.Epoch, mb.ClientID, mb.ClientHost
		om.SubscribedTopicNames = mb.Topics
		has := describeAssignment(m.image, mb.Assigned)
		if !m.mayDescribe(r, has) {
			return fail(errHiddenTopic)
		}
		for _, t := range has.TopicPartitions {
			om.Assignment.TopicPartitions = append(om.Assignment.TopicPartitions, kmsg.ShareGroupDescribeResponseGroupMemberAssignmentTopicPartition(t))
		}
		out.Members = append(out.Members, om)
	}
	return out
}
