package group

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/consumer"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/step"
)

// What members of a consumer group hear that speak the classic protocol. Their generation is the
// epoch that they have reached. Nobody of them leads: SyncGroup tells what the coordinator has assigned.

// joinConsumer lets such a member in, or on towards its target.
func (m *Manager) joinConsumer(c *step.Context, g *group, j *joinRequest, session *security.Session) {
	known, id := g.shard.store.consumer(g.id), j.MemberID
	if id == "" {
		id = newMemberID(c)
	}
	req, err := consumer.ClassicRequest(m.image, &j.JoinGroupRequest, id)
	code := errcode.None
	switch {
	case j.ProtocolType != consumerProtocol, err != nil, !known.Agrees(req.Classic):
		code = errcode.InconsistentGroupProtocol
	case j.MemberID != "" && j.InstanceID != nil:
		code = checkInstance(known, id, *j.InstanceID)
	}
	if code != errcode.None {
		m.answerJoinError(c, &j.request, j.MemberID, code)
		return
	}
	if j.MemberID == "" && j.InstanceID == nil && j.request.version >= knownIDVersion {
		m.answerJoinError(c, &j.request, id, errcode.MemberIDRequired)
		return
	}
	req.ClientID, req.ClientHost = j.clientID, j.host
	m.hear(c, g, &heartbeat{to: j.request, session: session, req: *req})
}

func (m *Manager) answerClassicJoin(c *step.Context, w *heartbeat, joined kmsg.Response, err *modern.Error) {
	if err != nil {
		m.answerJoinError(c, &w.to, w.req.MemberID, err.Code)
		return
	}
	protocolType := consumerProtocol
	resp := kmsg.NewPtrJoinGroupResponse()
	resp.Generation, resp.MemberID = joined.(*kmsg.ConsumerGroupHeartbeatResponse).MemberEpoch, w.req.MemberID
	resp.ProtocolType, resp.Protocol = &protocolType, &w.req.Classic.Protocols[0].Name
	m.responder.Respond(c, w.to.id, resp)
}

func checkInstance(known *consumer.Group, id, instance string) int16 {
	switch static := known.Static(instance); {
	case static == nil:
		return errcode.UnknownMemberID
	case static.ID != id:
		return errcode.FencedInstanceID
	}
	return errcode.None
}

// classicMember finds who sends a request in a generation.
func classicMember(known *consumer.Group, id string, instance *string, generation int32) (*consumer.Member, int16) {
	if instance != nil {
		if code := checkInstance(known, id, *instance); code != errcode.None {
			return nil, code
		}
	}
	switch mb := known.Member(id); {
	case mb == nil || mb.Classic == nil:
		return nil, errcode.UnknownMemberID
	case mb.Epoch != generation:
		return nil, errcode.IllegalGeneration
	default:
		return mb, errcode.None
	}
}

// heartbeatClassic tells a member whether it must join again, for which it has its rebalance time-out.
func (m *Manager) heartbeatClassic(c *step.Context, g *group, req *kmsg.HeartbeatRequest) int16 {
	known := g.shard.store.consumer(g.id)
	mb, code := classicMember(known, req.MemberID, req.InstanceID, req.Generation)
	if code != errcode.None {
		return code
	}
	p, env := g.modern.present[mb.ID], m.env(c, g, nil)
	m.renew(c, p)
	switch {
	case known.MustRejoin(mb), known.AssignmentDue(env.Now, env.Settings.AssignmentIntervalMillis), known.TopicsChanged(env):
		if !p.owes {
			m.owe(c, p, mb)
		}
		return errcode.RebalanceInProgress
	case !g.busy(): // or other subscriptions may be on their way into the log
		g.modern.checked = m.image
	}
	return errcode.None
}

// syncConsumer tells a member its partitions.
func (m *Manager) syncConsumer(c *step.Context, g *group, req *kmsg.SyncGroupRequest, to *parked) {
	known := g.shard.store.consumer(g.id)
	mb, code := classicMember(known, req.MemberID, req.InstanceID, req.Generation)
	switch {
	case code != errcode.None:
	case req.ProtocolType != nil && *req.ProtocolType != consumerProtocol, req.Protocol != nil && *req.Protocol != mb.Classic.Protocols[0].Name:
		code = errcode.InconsistentGroupProtocol
	case known.TargetEpoch > mb.Epoch && mb.State != consumer.UnrevokedPartitions:
		m.owe(c, g.modern.present[mb.ID], mb)
		code = errcode.RebalanceInProgress
	}
	if code != errcode.None {
		m.answerSyncError(c, to, code)
		return
	}
	p := g.modern.present[mb.ID]
	p.owes = false
	c.Timers.Cancel(memberTimer(timerOwed, p))
	m.renew(c, p)
	resp := kmsg.NewPtrSyncGroupResponse()
	resp.ProtocolType, resp.Protocol = req.ProtocolType, req.Protocol
	has := make([]consumer.TopicPartition, len(mb.Assigned))
	for i, h := range mb.Assigned {
		has[i] = h.TopicPartition
	}
	resp.MemberAssignment = mb.Classic.Assignment(m.image, has)
	m.responder.Respond(c, to.id, resp)
}

// owe gives a member its rebalance time-out for the next step that is up to it.
func (m *Manager) owe(c *step.Context, p *presence, mb *consumer.Member) {
	p.owes = true
	c.Timers.Set(memberTimer(timerOwed, p), c.Now.Add(duration(mb.RebalanceTimeoutMillis)))
}

// classicLeave is a LeaveGroup that waits for its turn.
type classicLeave struct {
	members []kmsg.LeaveGroupRequestMember
	resp    *kmsg.LeaveGroupResponse
	ids     []string // of those who have left
}

// from lets members leave a consumer group, whatever protocol they speak.
func (l *classicLeave) from(draft *consumer.Draft, env *consumer.Env) {
	for _, who := range l.members {
		out := kmsg.NewLeaveGroupResponseMember()
		out.MemberID, out.InstanceID = who.MemberID, who.InstanceID
		if static := who.InstanceID; static != nil && who.MemberID == "" && draft.Static(*static) != nil {
			who.MemberID = draft.Static(*static).ID
		}
		beat := kmsg.NewPtrConsumerGroupHeartbeatRequest()
		beat.MemberID, beat.InstanceID, beat.MemberEpoch = who.MemberID, who.InstanceID, modern.LeaveEpoch
		if _, err := draft.Heartbeat(env, &consumer.Request{ConsumerGroupHeartbeatRequest: beat}); err != nil {
			out.ErrorCode = err.Code
		} else {
			l.ids = append(l.ids, who.MemberID)
		}
		l.resp.Members = append(l.resp.Members, out)
	}
}

func (m *Manager) answerLeave(c *step.Context, w *heartbeat, err *modern.Error) {
	resp := w.leave.resp
	switch {
	case err != nil:
		resp.ErrorCode, resp.Members = err.Code, nil
	case w.to.version < leaveManyVersion:
		resp.ErrorCode, resp.Members = resp.Members[0].ErrorCode, nil
	}
	m.responder.Respond(c, w.to.id, resp)
}
