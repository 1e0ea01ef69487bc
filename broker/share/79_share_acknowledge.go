package share

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/share/inflight"
	"github.com/windtunnel/windtunnel/broker/step"
)

// ShareAcknowledge (key 79, versions 1 and 2; KIP-932). Version 2 renews locks (KIP-1222).

// ShareAcknowledge takes what a member says of records that it has acquired.
func (m *Manager) ShareAcknowledge(c *step.Context, r *conn.Request) {
	req := kmsg.NewPtrShareAcknowledgeRequest()
	if !conn.Decode(m.responder, c, r, req) {
		return
	}
	q := &request{id: r.ID, version: r.Version}
	q.refusal.code = m.refuse(r, req.GroupID, req.MemberID)
	if q.refusal.code == errcode.None && req.ShareSessionEpoch == epochInitial {
		q.refusal.code = errcode.InvalidShareSessionEpoch // only a ShareFetch begins a session
	}
	if q.refusal.code == errcode.None {
		q.session, q.refusal.code = m.find(c, sessionKey{*req.GroupID, *req.MemberID}, req.ShareSessionEpoch)
	}
	if q.refusal.code != errcode.None {
		m.answerAcknowledge(c, q)
		return
	}
	m.enter(c, q, req.ShareSessionEpoch)
	q.writes++ // until all have been taken
	for i := range req.Topics {
		t := &req.Topics[i]
		for j := range t.Partitions {
			p := &t.Partitions[j]
			list := make([]inflight.Acknowledgement, len(p.AcknowledgementBatches))
			for k, b := range p.AcknowledgementBatches {
				list[k] = inflight.Acknowledgement{First: b.FirstOffset, Last: b.LastOffset, Types: b.AcknowledgeTypes}
			}
			m.acknowledge(c, q, partitionID{t.TopicID, p.Partition}, list, r.Version >= renewVersion && req.IsRenewAck)
		}
	}
	m.taken(c, q)
}

func (m *Manager) answerAcknowledge(c *step.Context, q *request) {
	resp := kmsg.NewPtrShareAcknowledgeResponse()
	if resp.ErrorCode = q.refusal.code; resp.ErrorCode == errcode.None {
		resp.AcquisitionLockTimeoutMillis = int32(m.settings(q.session.key.group).RecordLockDurationMillis)
	}
	q.sort()
	for i := range q.answers {
		a := &q.answers[i]
		if n := len(resp.Topics); n == 0 || resp.Topics[n-1].TopicID != a.topic {
			resp.Topics = append(resp.Topics, kmsg.ShareAcknowledgeResponseTopic{TopicID: a.topic})
		}
		t := &resp.Topics[len(resp.Topics)-1]
		p := kmsg.ShareAcknowledgeResponseTopicPartition{Partition: a.index, ErrorCode: a.acknowledged.code, ErrorMessage: a.acknowledged.text()}
		p.CurrentLeader.LeaderID, p.CurrentLeader.LeaderEpoch = m.hint(a)
		t.Partitions = append(t.Partitions, p)
	}
	for _, e := range m.endpoints(q) {
		resp.NodeEndpoints = append(resp.NodeEndpoints, kmsg.ShareAcknowledgeResponseNodeEndpoint{NodeID: e.NodeID, Host: e.Host, Port: e.Port, Rack: e.Rack})
	}
	m.responder.Respond(c, q.id, resp)
}
