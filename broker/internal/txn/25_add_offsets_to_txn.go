package txn

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// AddOffsetsToTxn (key 25, versions 0 to 4): what a group will commit in the transaction
// becomes part of it, which means the partition of __consumer_offsets that has the group. 2
// and later know PRODUCER_FENCED, 4 TRANSACTION_ABORTABLE.

const addOffsetsFencedVersion = 2

// AddOffsetsToTxn answers when the partition is in the log, or at once.
func (m *Manager) AddOffsetsToTxn(c *step.Context, r *conn.Request) {
	var req kmsg.AddOffsetsToTxnRequest
	if !conn.Decode(m.responder, c, r, &req) {
		return
	}
	request := parked{r.ID, r.Version}
	var code int16
	switch {
	case !m.may(r, acl.Write, req.TransactionalID):
		code = errcode.TransactionalIDAuthorizationFailed
	case !m.gate.May(r.Session, acl.Read, acl.Group, req.Group):
		code = errcode.GroupAuthorizationFailed
	default:
		code = m.add(c, req.TransactionalID, identity{req.ProducerID, req.ProducerEpoch}, []topicPartition{m.offsetsOf(req.Group)}, 0,
			op{kind: opAddOffsets, request: request})
	}
	if code != inFlight {
		m.answerAddOffsets(c, request, code)
	}
}

// offsetsOf is where a group commits. Nobody may have asked for the group's coordinator
// yet, who would have made the topic: it will have as many partitions as are configured.
func (m *Manager) offsetsOf(id string) topicPartition {
	partitions := int(m.cfg.OffsetsTopicPartitions)
	if topic := m.image.Topic(meta.OffsetsTopic); topic != nil {
		partitions = len(topic.Partitions)
	}
	return topicPartition{meta.OffsetsTopic, meta.CoordinatorPartition(id, partitions)}
}

func (m *Manager) answerAddOffsets(c *step.Context, request parked, code int16) {
	resp := kmsg.NewPtrAddOffsetsToTxnResponse()
	resp.ErrorCode = fenced(code, request.version, addOffsetsFencedVersion)
	m.responder.Respond(c, request.id, resp)
}
