package share

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/internal/share/inflight"
	"github.com/windtunnel/windtunnel/broker/step"
)

// ShareFetch (key 78, versions 1 and 2; KIP-932). Version 2 has two modes to acquire records
// (KIP-1206) and renews locks (KIP-1222).
//
// Acknowledgements may ride on it: they are kept before records are read, so that a member is given
// again what it has released.

// renewVersion is from where on clients know inflight.Renew.
const renewVersion = 2

// ShareFetch gives a member records of the partitions of its session.
func (m *Manager) ShareFetch(c *step.Context, r *conn.Request) {
	req := kmsg.NewPtrShareFetchRequest()
	if !conn.Decode(m.responder, c, r, req) {
		return
	}
	q := &request{
		id: r.ID, version: r.Version, fetches: true, deadline: c.Now.Add(time.Duration(max(req.MaxWaitMillis, 0)) * time.Millisecond),
		maxBytes: int(min(int64(req.MaxBytes), m.cfg.FetchMaxBytes)), maxRecords: int(req.MaxRecords), batchSize: int(req.BatchSize), exact: req.ShareAcquireMode == 1,
	}
	q.minBytes = min(int(req.MinBytes), q.maxBytes) // more will never be there
	renews := r.Version >= renewVersion && req.IsRenewAck
	code := m.refuse(r, req.GroupID, req.MemberID)
	if code == errcode.None && renews && (req.MaxBytes != 0 || req.MinBytes != 0 || req.MaxRecords != 0 || req.MaxWaitMillis != 0) {
		code = errcode.InvalidRequest // such a request only renews
	}
	acknowledges := false
	for i := range req.Topics {
		for j := range req.Topics[i].Partitions {
			acknowledges = acknowledges || len(req.Topics[i].Partitions[j].AcknowledgementBatches) > 0
		}
	}
	if code == errcode.None {
		code = m.join(c, r, q, req, acknowledges)
	}
	if code == errcode.None && (req.ShareAcquireMode < 0 || req.ShareAcquireMode > 1) {
		code = errcode.UnknownServerError // with Kafka it has used up its epoch
	}
	if q.refusal.code = code; code != errcode.None {
		if code == errcode.ShareSessionLimitReached {
			m.park(c, q, q.deadline) // or its client would ask again and again
			return
		}
		m.answerFetch(c, q)
		return
	}
	q.reads = !q.final && !renews && !r.Gone && q.maxBytes > 0 && q.maxRecords != 0
	q.writes++ // until all have been taken
	for i := 0; i < len(req.Topics) && acknowledges; i++ {
		t := &req.Topics[i]
		for j := range t.Partitions {
			p := &t.Partitions[j]
			list := make([]inflight.Acknowledgement, len(p.AcknowledgementBatches))
			for k, b := range p.AcknowledgementBatches {
				list[k] = inflight.Acknowledgement{First: b.FirstOffset, Last: b.LastOffset, Types: b.AcknowledgeTypes}
			}
			m.acknowledge(c, q, partitionID{t.TopicID, p.Partition}, list, renews)
		}
	}
	m.taken(c, q)
}

// join finds or begins the session of a ShareFetch.
func (m *Manager) join(c *step.Context, r *conn.Request, q *request, req *kmsg.ShareFetchRequest, acknowledges bool) (code int16) {
	key := sessionKey{*req.GroupID, *req.MemberID}
	switch {
	case req.ShareSessionEpoch != epochInitial:
		q.session, code = m.find(c, key, req.ShareSessionEpoch)
	case acknowledges:
		code = errcode.InvalidRequest // there is nothing yet
	case r.Gone:
		code = errcode.ShareSessionNotFound // nobody would end it
	default:
		q.session, code = m.begin(c, key, r.Conn)
	}
	if code != errcode.None {
		return code
	}
	if m.enter(c, q, req.ShareSessionEpoch); q.final {
		return errcode.None
	}
	return m.update(c, q.session, req)
}

// enter makes a request the last one of its session. One that still waits for records has been given
// up by its client.
func (m *Manager) enter(c *step.Context, q *request, epoch int32) {
	q.epoch, q.final = q.session.epoch, epoch == epochFinal
	if old := q.session.waiting; old != nil {
		m.serve(c, old, nil)
	}
}

// refuse checks what requests of share groups have in common.
func (m *Manager) refuse(r *conn.Request, group, member *string) int16 {
	switch {
	case m.image.FeatureLevel(config.ShareVersion) == 0:
		return errcode.UnsupportedVersion
	case group == nil:
		return errcode.InvalidRequest
	case !m.gate.May(r.Session, acl.Read, acl.Group, *group):
		return errcode.GroupAuthorizationFailed
	case !validMember(member):
		return errcode.InvalidRequest
	}
	return errcode.None
}

// taken goes on when all acknowledgements of a request have been looked at.
func (m *Manager) taken(c *step.Context, q *request) {
	if q.writes--; q.writes == 0 {
		m.proceed(c, q)
	}
}

// proceed goes on when the acknowledgements of a request are decided.
func (m *Manager) proceed(c *step.Context, q *request) {
	if q.final && !q.session.over {
		m.leave(c, q.session)
	}
	switch {
	case !q.fetches:
		m.answerAcknowledge(c, q)
	case q.reads:
		m.serve(c, q, nil)
	default:
		m.answerFetch(c, q)
	}
}
