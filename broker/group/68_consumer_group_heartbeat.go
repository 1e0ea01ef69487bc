package group

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/consumer"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
)

// ConsumerGroupHeartbeat (key 68, versions 0 and 1): a member of a consumer group says that it
// lives, what it subscribes to and which partitions it has, and is told which it may have
// (KIP-848). It joins with epoch 0 and leaves with -1, or with -2 if it is static and means to
// come back. The answer comes when all that it rests on is in the log.
//
//   - 0: the coordinator makes the ids of members. 1: members do, so that one which has not
//     heard that it joined can leave (KIP-1082); and regular expressions.

const clientMakesIDVersion = 1

// groupVersion is the feature that a cluster must have agreed on for consumer groups.
const groupVersion = "group.version"

// ConsumerGroupHeartbeat answers when the log has what the heartbeat changes, or at once.
func (m *Manager) ConsumerGroupHeartbeat(c *step.Context, r *conn.Request) {
	req := new(kmsg.ConsumerGroupHeartbeatRequest)
	if !m.decode(c, r, req) {
		return
	}
	w := &heartbeat{
		to: parked{r.ID, r.Version}, session: r.Session,
		req: consumer.Request{ConsumerGroupHeartbeatRequest: req, ClientID: r.ClientID, ClientHost: "/" + r.Peer},
	}
	if err := m.refuseHeartbeat(r, req); err != nil {
		m.answerHeartbeat(c, w, nil, err)
		return
	}
	if req.MemberID == "" {
		req.MemberID = newMemberID(c)
	}
	s, code := m.find(req.Group)
	if code != errcode.None {
		m.answerHeartbeat(c, w, nil, &modern.Error{Code: code})
		return
	}
	g, err := m.consumerGroup(c, s, req)
	if err != nil {
		m.answerHeartbeat(c, w, nil, err)
		return
	}
	m.hear(c, g, w)
}

// newMemberID makes the id of a member of a consumer group: a UUID as Kafka prints it.
func newMemberID(c *step.Context) string {
	u := randomUUID(c)
	return base64.RawURLEncoding.EncodeToString(u[:])
}

func blank(s *string) bool { return s != nil && strings.TrimSpace(*s) == "" }

func invalid(why string) *modern.Error {
	return &modern.Error{Code: errcode.InvalidRequest, Message: why}
}

// refuseHeartbeat is what is wrong with a request whatever the group is like.
func (m *Manager) refuseHeartbeat(r *conn.Request, req *kmsg.ConsumerGroupHeartbeatRequest) *modern.Error {
	joins, leaves := req.MemberEpoch == modern.JoinEpoch, req.MemberEpoch == modern.LeaveEpoch
	switch {
	case m.image.FeatureLevel(groupVersion) == 0:
		return &modern.Error{Code: errcode.UnsupportedVersion, Message: "The cluster has not enabled " + groupVersion + " 1 yet."}
	case !m.mayGroup(r, acl.Read, req.Group):
		return &modern.Error{Code: errcode.GroupAuthorizationFailed}
	case slices.ContainsFunc(req.SubscribedTopicNames, func(topic string) bool { return !m.mayTopic(r, acl.Describe, topic) }):
		return &modern.Error{Code: errcode.TopicAuthorizationFailed}
	case blank(&req.MemberID) && (r.Version >= clientMakesIDVersion || req.MemberEpoch > 0 || leaves):
		return invalid("MemberId can't be empty.")
	case blank(&req.Group):
		return invalid("GroupId can't be empty.")
	case blank(req.InstanceID):
		return invalid("InstanceId can't be empty.")
	case blank(req.RackID):
		return invalid("RackId can't be empty.")
	case joins && req.RebalanceTimeoutMillis == -1:
		return invalid("RebalanceTimeoutMs must be provided in first request.")
	case joins && (req.Topics == nil || len(req.Topics) > 0):
		return invalid("TopicPartitions must be empty when (re-)joining.")
	case joins && req.SubscribedTopicNames == nil && req.SubscribedTopicRegex == nil:
		return invalid("Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.")
	case req.MemberEpoch == modern.LeaveStaticEpoch && req.InstanceID == nil:
		return invalid("InstanceId can't be null.")
	case req.MemberEpoch < modern.LeaveStaticEpoch:
		return invalid("MemberEpoch is invalid.")
	case req.ServerAssignor != nil && !slices.Contains(m.cfg.ConsumerGroups.Assignors, *req.ServerAssignor):
		return &modern.Error{Code: errcode.UnsupportedAssignor, Message: fmt.Sprintf("ServerAssignor %s is not supported. Supported assignors: %s.",
			*req.ServerAssignor, strings.Join(m.cfg.ConsumerGroups.Assignors, ", "))}
	}
	return nil
}

// consumerGroup finds the group of a heartbeat. Who joins makes it if need be: of nothing, or
// of a classic group, whose members it takes with it.
func (m *Manager) consumerGroup(c *step.Context, s *shard, req *kmsg.ConsumerGroupHeartbeatRequest) (*group, *modern.Error) {
	notFound := func(format string) *modern.Error {
		return &modern.Error{Code: errcode.GroupIDNotFound, Message: fmt.Sprintf(format, req.Group)}
	}
	g, joins := s.groups[req.Group], req.MemberEpoch == modern.JoinEpoch
	switch {
	case g == nil && !joins:
		return nil, notFound("Group %s not found.")
	case g == nil:
		g = m.newGroup(c, s, req.Group)
	case g.modern != nil && g.modern.kind == ofConsumers:
		return g, nil
	case !joins, g.modern != nil:
		return nil, notFound("Group %s is not a consumer group.")
	case g.state != Empty:
		if why := m.refuseUpgrade(g); why != "" {
			return nil, notFound("Cannot upgrade classic group %s to consumer group because " + why + ".")
		}
	}
	m.becomeModern(c, g, ofConsumers)
	return g, nil
}

// answerHeartbeat answers with a response, or with an error.
func (m *Manager) answerHeartbeat(c *step.Context, w *heartbeat, resp kmsg.Response, err *modern.Error) {
	switch {
	case w.assign:
		return
	case w.errand != nil:
		m.goOn(c, w.errand, err)
		return
	case w.leave != nil:
		m.answerLeave(c, w, err)
		return
	case w.req.Classic != nil:
		m.answerClassicJoin(c, w, resp, err)
		return
	case w.streams != nil:
		resp = m.answerStreams(c, w, resp, err)
	case err != nil && w.share != nil:
		resp = &kmsg.ShareGroupHeartbeatResponse{ErrorCode: err.Code, ErrorMessage: err.Text()}
	case err != nil:
		resp = &kmsg.ConsumerGroupHeartbeatResponse{ErrorCode: err.Code, ErrorMessage: err.Text()}
	}
	m.responder.Respond(c, w.to.id, resp)
}
