package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/share"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
)

// ShareGroupHeartbeat (key 76, version 1): a member of a share group says that it lives and what it
// subscribes to, and is told which partitions it may read (KIP-932). It joins with epoch 0, under an id
// that it has made for itself, and leaves with -1. The answer comes when all that it rests on is in
// the log. Who subscribes to a topic first is assigned its partitions with a later heartbeat, when they
// have been initialized.

// memberIDMax is how long the id of a member may be: as long as a UUID in the usual form.
const memberIDMax = 36

// ShareGroupHeartbeat answers when the log has what the heartbeat changes, or at once.
func (m *Manager) ShareGroupHeartbeat(c *step.Context, r *conn.Request) {
	req := new(kmsg.ShareGroupHeartbeatRequest)
	if !m.decode(c, r, req) {
		return
	}
	w := &heartbeat{
		to: parked{r.ID, r.Version}, session: r.Session,
		share: &share.Request{ShareGroupHeartbeatRequest: req, ClientID: r.ClientID, ClientHost: "/" + r.Peer},
	}
	if err := m.refuseShareHeartbeat(r, req); err != nil {
		m.answerHeartbeat(c, w, nil, err)
		return
	}
	s, code := m.find(req.GroupID)
	if code != errcode.None {
		m.answerHeartbeat(c, w, nil, &modern.Error{Code: code})
		return
	}
	g := s.groups[req.GroupID]
	switch {
	case g == nil && req.MemberEpoch != modern.JoinEpoch:
		m.answerHeartbeat(c, w, nil, modern.Refuse(kerr.GroupIDNotFound, "Share group %s not found.", req.GroupID))
		return
	case g == nil:
		g = m.newGroup(c, s, req.GroupID)
		g.modern = newModernGroup(ofShares)
	case !g.isShare():
		m.answerHeartbeat(c, w, nil, notShare(req.GroupID))
		return
	}
	m.hear(c, g, w)
}

// refuseShareHeartbeat is what is wrong with a request whatever the group is like.
func (m *Manager) refuseShareHeartbeat(r *conn.Request, req *kmsg.ShareGroupHeartbeatRequest) *modern.Error {
	switch {
	case m.image.FeatureLevel(config.ShareVersion) == 0:
		return &modern.Error{Code: errcode.UnsupportedVersion, Message: "The cluster has not enabled " + config.ShareVersion + " 1 yet."}
	case !m.mayGroup(r, acl.Read, req.GroupID):
		return &modern.Error{Code: errcode.GroupAuthorizationFailed}
	case slices.ContainsFunc(req.SubscribedTopicNames, func(topic string) bool { return !m.mayTopic(r, acl.Describe, topic) }):
		return &modern.Error{Code: errcode.TopicAuthorizationFailed}
	case req.MemberID == "" || len(req.MemberID) > memberIDMax:
		return invalid("Invalid member id in the request.")
	case blank(&req.MemberID):
		return invalid("MemberId can't be empty.")
	case blank(&req.GroupID):
		return invalid("GroupId can't be empty.")
	case blank(req.RackID):
		return invalid("RackId can't be empty.")
	case req.MemberEpoch == modern.JoinEpoch && len(req.SubscribedTopicNames) == 0:
		return invalid("SubscribedTopicNames must be set in first request.")
	case req.MemberEpoch < modern.LeaveEpoch:
		return invalid("MemberEpoch is invalid.")
	}
	return nil
}
