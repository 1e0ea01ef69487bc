package txn

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
)

// DescribeTransactions (key 65, version 0): who has a transactional id and what is open under
// it (KIP-664). Of the partitions those are told whose topics the client may describe.

// DescribeTransactions answers at once.
func (m *Manager) DescribeTransactions(c *step.Context, r *conn.Request) {
	var req kmsg.DescribeTransactionsRequest
	if !conn.Decode(m.responder, c, r, &req) {
		return
	}
	resp := kmsg.NewPtrDescribeTransactionsResponse()
	for _, id := range req.TransactionalIDs {
		resp.TransactionStates = append(resp.TransactionStates, m.describe(r, id))
	}
	m.responder.Respond(c, r.ID, resp)
}

func (m *Manager) describe(r *conn.Request, id string) kmsg.DescribeTransactionsResponseTransactionState {
	out := kmsg.NewDescribeTransactionsResponseTransactionState()
	out.TransactionalID = id
	if !m.may(r, acl.Describe, id) {
		out.ErrorCode = errcode.TransactionalIDAuthorizationFailed
		return out
	}
	t, code := m.lookUp(id)
	if code == errcode.InvalidProducerIDMapping || code == errcode.None && !logged(t) {
		code = errcode.TransactionalIDNotFound
	}
	if out.ErrorCode = code; code != errcode.None {
		return out
	}
	out.State, out.ProducerID, out.ProducerEpoch = t.state.String(), t.producerID, t.epoch
	out.TimeoutMillis, out.StartTimestamp = t.timeoutMillis, t.started
	for _, at := range t.partitions {
		if !m.gate.May(r.Session, acl.Describe, acl.Topic, at.topic) {
			continue
		}
		if n := len(out.Topics); n == 0 || out.Topics[n-1].Topic != at.topic {
			out.Topics = append(out.Topics, kmsg.DescribeTransactionsResponseTransactionStateTopic{Topic: at.topic})
		}
		topic := &out.Topics[len(out.Topics)-1]
		topic.Partitions = append(topic.Partitions, at.partition)
	}
	return out
}
