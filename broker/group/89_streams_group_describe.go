package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/streams"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
)

// StreamsGroupDescribe (key 89, versions 0 and 1): the topology of streams groups, their members, which
// tasks these have and which they shall have (KIP-1071). Whoever may not know of one of the topology's
// topics sees neither. 1 names the assignor (KIP-1357), and would have a description of the topology if a
// plugin had stored one (KIP-1331).

// notStored says that there is no such description.
const notStored int8 = 1

// StreamsGroupDescribe answers at once.
func (m *Manager) StreamsGroupDescribe(c *step.Context, r *conn.Request) {
	var req kmsg.StreamsGroupDescribeRequest
	if !m.decode(c, r, &req) {
		return
	}
	resp := kmsg.NewPtrStreamsGroupDescribeResponse()
	for _, id := range req.Groups {
		out := m.describeStreamsGroup(r, id)
		if req.IncludeAuthorizedOperations && out.ErrorCode == errcode.None {
			out.AuthorizedOperations = m.gate.Operations(r.Session, acl.Group, id)
		}
		if req.IncludeTopologyDescription && out.ErrorCode == errcode.None {
			out.TopologyDescriptionStatus = notStored
		}
		resp.Groups = append(resp.Groups, out)
	}
	m.responder.Respond(c, r.ID, resp)
}

func (m *Manager) describeStreamsGroup(r *conn.Request, id string) kmsg.StreamsGroupDescribeResponseGroup {
	fail := func(err *modern.Error) kmsg.StreamsGroupDescribeResponseGroup {
		out := kmsg.NewStreamsGroupDescribeResponseGroup()
		out.Group, out.ErrorCode, out.ErrorMessage = id, err.Code, err.Text()
		return out
	}
	s, err := m.toDescribe(r, id, config.StreamsVersion)
	switch {
	case err != nil:
		return fail(err)
	case !s.groups[id].isStreams() || s.store.groups[id] == nil || s.store.groups[id].streams == nil: // or it is about to become one, or a classic group
		return fail(notStreams(id))
	}
	g, live := s.store.streams(id), s.groups[id].modern.streams
	out := kmsg.NewStreamsGroupDescribeResponseGroup()
	out.Group, out.State, out.Epoch, out.AssignmentEpoch = id, g.State(), g.Epoch, g.AssignmentEpoch()
	out.AssignorName = &m.cfg.StreamsGroups.Assignors[0]
	if g.Topology != nil {
		plan, _ := live.Plan(&modern.Topics{Image: m.image, Hashes: m.topicHashes}, g.Topology)
		out.Topology = &kmsg.StreamsGroupDescribeResponseGroupTopology{Epoch: g.Topology.Epoch}
		for i := range g.Topology.Subtopologies {
			t := &g.Topology.Subtopologies[i]
			if slices.ContainsFunc(streams.TopicsOf(t), func(topic string) bool { return !m.mayTopic(r, acl.Describe, topic) }) {
				return fail(&modern.Error{Code: errcode.TopicAuthorizationFailed, Message: "The described group uses topics that the client is not authorized to describe."})
			}
			out.Topology.Subtopologies = append(out.Topology.Subtopologies, plan.Describe(t))
		}
	}
	for _, mb := range g.Members {
		if mb.Subscription != nil {
			out.Members = append(out.Members, describeWorker(mb, live.Offsets[mb.ID]))
		}
	}
	return out
}

func describeWorker(mb *streams.Member, offsets *streams.Offsets) kmsg.StreamsGroupDescribeResponseGroupMember {
	out := kmsg.NewStreamsGroupDescribeResponseGroupMember()
	out.MemberID, out.MemberEpoch, out.InstanceID, out.RackID, out.ClientID, out.ClientHost = mb.ID, mb.Epoch, mb.InstanceID, mb.RackID, mb.ClientID, mb.ClientHost
	out.TopologyEpoch, out.ProcessID = mb.TopologyEpoch, mb.ProcessID
	if e := mb.Endpoint; e != nil {
		out.UserEndpoint = &kmsg.StreamsGroupDescribeResponseGroupMemberUserEndpoint{Host: e.Host, Port: e.Port}
	}
	for _, kv := range mb.Tags {
		out.ClientTags = append(out.ClientTags, kmsg.StreamsGroupDescribeResponseGroupMemberClientTag{Key: kv.Name, Value: kv.Value})
	}
	out.TaskOffsets, out.TaskEndOffsets = offsets.Describe()
	out.Assignment, out.TargetAssignment = streams.Describe(mb.Assigned, streams.Held.At), streams.Describe(mb.Target, streams.Plain)
	return out
}
