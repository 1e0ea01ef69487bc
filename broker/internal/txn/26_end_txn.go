package txn

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
)

// EndTxn (key 26, versions 0 to 5): the producer commits its transaction, or aborts it. The
// answer comes when the outcome is in the log; the markers follow. 2 and later know
// PRODUCER_FENCED, 4 TRANSACTION_ABORTABLE.
//
// 5 is for transaction.version 2 (the second part of KIP-890): the answer gives the producer
// the epoch of its next transaction, and an abort is taken also if nothing has been written.

const (
	endFencedVersion = 2
	endRaisesVersion = 5
)

// EndTxn answers when the outcome is in the log, or at once.
func (m *Manager) EndTxn(c *step.Context, r *conn.Request) {
	var req kmsg.EndTxnRequest
	if !conn.Decode(m.responder, c, r, &req) {
		return
	}
	request := parked{r.ID, r.Version}
	if !m.may(r, acl.Write, req.TransactionalID) {
		m.answerEnd(c, request, identity{}, errcode.TransactionalIDAuthorizationFailed)
		return
	}
	t, code := m.lookUp(req.TransactionalID)
	if code == errcode.None && r.Version >= endRaisesVersion {
		m.endRaising(c, t, &req, request)
		return
	}
	if code == errcode.None {
		code = m.end(c, t, &req, request)
	}
	if code != inFlight {
		m.answerEnd(c, request, identity{}, code)
	}
}

func (m *Manager) end(c *step.Context, t *transaction, req *kmsg.EndTxnRequest, request parked) int16 {
	if code := t.admits(identity{req.ProducerID, req.ProducerEpoch}); code != errcode.None {
		return code
	}
	if t.next != nil {
		return errcode.ConcurrentTransactions
	}
	switch t.state {
	case completes(req.Commit):
		return errcode.None // said before
	case prepares(req.Commit):
		return errcode.ConcurrentTransactions
	case Ongoing:
		if m.runtime.Full(t.shard) {
			return errcode.CoordinatorNotAvailable
		}
		// The epoch stays, and the markers say so, however the partitions have joined.
		m.write(c, t, t.ended(req.Commit, 0, int64(c.Wall)), op{kind: opEnd, request: request})
		return inFlight
	}
	return errcode.InvalidTxnState
}

// endRaising ends a transaction that has its epoch for itself.
func (m *Manager) endRaising(c *step.Context, t *transaction, req *kmsg.EndTxnRequest, request parked) {
	p := identity{req.ProducerID, req.ProducerEpoch}
	again := t.hasEnded(p)
	code := errcode.None
	switch {
	case t.next != nil || t.state.prepared():
		code = errcode.ConcurrentTransactions // first, since the producer may have an id that is yet to come
	case again && t.state == completes(req.Commit):
		m.answerEnd(c, request, t.successor(), errcode.None)
		return
	case again:
		code = errcode.InvalidTxnState
	case t.admits(p) != errcode.None:
		code = t.admits(p)
	case t.state != Ongoing && req.Commit:
		code = errcode.InvalidTxnState
	case m.runtime.Full(t.shard):
		code = errcode.CoordinatorNotAvailable
	}
	nextID := int64(noProducer)
	if code == errcode.None && t.epoch >= epochMax {
		nextID, code = m.producerIDAtOnce(c)
	}
	if code != errcode.None {
		m.answerEnd(c, request, identity{}, code)
		return
	}
	next := t.ended(req.Commit, transactionVersion2, int64(c.Wall)).raised(nextID)
	m.write(c, t, next, op{kind: opEnd, request: request, producer: next.successor()})
}

func (m *Manager) answerEnd(c *step.Context, request parked, next identity, code int16) {
	resp := kmsg.NewPtrEndTxnResponse()
	resp.ErrorCode = fenced(code, request.version, endFencedVersion)
	if code == errcode.None {
		resp.ProducerID, resp.ProducerEpoch = next.id, next.epoch
	}
	m.responder.Respond(c, request.id, resp)
}
