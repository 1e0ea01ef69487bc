package group

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
)

// Heartbeat (key 12, versions 0 to 4): a member says that it lives, and learns
// whether it must join again. 3 and later: static members.

// Heartbeat answers at once.
func (m *Manager) Heartbeat(c *step.Context, r *conn.Request) {
	var req kmsg.HeartbeatRequest
	if !m.decode(c, r, &req) {
		return
	}
	resp := kmsg.NewPtrHeartbeatResponse()
	if m.mayGroup(r, acl.Read, req.Group) {
		resp.ErrorCode = m.heartbeat(c, &req)
	} else {
		resp.ErrorCode = errcode.GroupAuthorizationFailed
	}
	m.responder.Respond(c, r.ID, resp)
}

func (m *Manager) heartbeat(c *step.Context, req *kmsg.HeartbeatRequest) int16 {
	if req.Group == "" {
		return errcode.InvalidGroupID
	}
	s, code := m.find(req.Group)
	if code == errcode.CoordinatorLoadInProgress {
		return errcode.None // nobody knows better yet, and every session starts anew
	}
	if code != errcode.None {
		return code
	}
	g := s.groups[req.Group]
	if g == nil {
		return errcode.UnknownMemberID
	}
	if g.isConsumer() {
		return m.heartbeatClassic(c, g, req)
	}
	if code := g.validate(req.MemberID, req.InstanceID); code != errcode.None {
		return code
	}
	if req.Generation != g.generation {
		return errcode.IllegalGeneration
	}
	switch g.state {
	case PreparingRebalance:
		m.heardFrom(c, g, g.member(req.MemberID))
		return errcode.RebalanceInProgress
	case CompletingRebalance, Stable:
		m.heardFrom(c, g, g.member(req.MemberID))
		return errcode.None
	}
	return errcode.UnknownMemberID
}
