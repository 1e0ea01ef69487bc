package txn

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
)

// InitProducerId (key 22, versions 0 to 5): a producer is given an id and an epoch. With a
// transactional id it takes that over from whoever had it: the epoch rises, so that the one
// before is fenced, and its transaction is aborted first, for which the producer waits with
// CONCURRENT_TRANSACTIONS.
//
//   - 3 and later: a producer may name what it has, to go on after an error (KIP-360).
//   - 4 and later know PRODUCER_FENCED (KIP-588).
//   - 5 is for clients that know TRANSACTION_ABORTABLE (KIP-890).

const initFencedVersion = 4

// initialisation is an InitProducerId that may have to wait for producer ids.
type initialisation struct {
	request       parked
	id            *string // nil: only idempotent
	timeoutMillis int32
	expected      *identity // what the producer says that it has
}

// InitProducerID answers when the new epoch is in the log, or at once.
func (m *Manager) InitProducerID(c *step.Context, r *conn.Request) {
	var req kmsg.InitProducerIDRequest
	if !conn.Decode(m.responder, c, r, &req) {
		return
	}
	in := initialisation{request: parked{r.ID, r.Version}, id: req.TransactionalID, timeoutMillis: req.TransactionTimeoutMillis}
	if req.ProducerID != noProducer {
		in.expected = &identity{req.ProducerID, req.ProducerEpoch}
	}
	code := errcode.None
	switch {
	case req.TransactionalID != nil && !m.may(r, acl.Write, *req.TransactionalID):
		code = errcode.TransactionalIDAuthorizationFailed
	case req.TransactionalID == nil && !m.gate.MayCluster(r.Session, acl.IdempotentWrite) && !m.gate.MaySome(r.Session, acl.Write, acl.Topic):
		// Whoever may write to some topic may be idempotent about it (KIP-679).
		code = errcode.ClusterAuthorizationFailed
	case (req.ProducerID == noProducer) != (req.ProducerEpoch == noEpoch): // one says nothing without the other
		code = errcode.InvalidRequest
	case req.TransactionalID == nil:
	case *req.TransactionalID == "":
		code = errcode.InvalidRequest
	case req.TransactionTimeoutMillis <= 0 || int64(req.TransactionTimeoutMillis) > m.cfg.TransactionMaxTimeoutMillis:
		code = errcode.InvalidTransactionTimeout
	}
	if code != errcode.None {
		m.answerInit(c, in.request, identity{}, code)
		return
	}
	m.initialise(c, &in)
}

// initialise begins, or begins again when there are producer ids.
func (m *Manager) initialise(c *step.Context, in *initialisation) {
	if in.id == nil {
		if id, ok := m.takeProducerID(c, in); ok {
			m.answerInit(c, in.request, identity{id: id}, errcode.None)
		}
		return
	}
	s, code := m.find(*in.id)
	if code == errcode.None && m.runtime.Full(s.index) {
		code = errcode.CoordinatorNotAvailable
	}
	if code != errcode.None {
		m.answerInit(c, in.request, identity{}, code)
		return
	}
	t := s.txns[*in.id]
	if t == nil {
		id, ok := m.takeProducerID(c, in)
		if !ok {
			return
		}
		t = m.newTransaction(s, *in.id, status{producerID: id, previousID: noProducer, nextID: noProducer, epoch: noEpoch, lastEpoch: noEpoch, started: noTime})
	}
	m.takeOver(c, t, in)
}

// takeOver gives the transactional id to the producer that asks for it.
func (m *Manager) takeOver(c *step.Context, t *transaction, in *initialisation) {
	now := int64(c.Wall)
	var next status
	code := errcode.None
	w := op{kind: opInitialise, request: in.request}
	switch {
	case t.next != nil || t.state.prepared():
		code = errcode.ConcurrentTransactions
	case in.expected != nil && !t.knows(*in.expected):
		code = errcode.ProducerFenced
	default:
		newID := int64(noProducer)
		if t.state == Ongoing && t.outlives() || t.state != Ongoing && t.exhausted(in.expected) {
			var ok bool
			if newID, ok = m.takeProducerID(c, in); !ok {
				return
			}
		}
		if t.state == Ongoing {
			// The epoch that fences is nobody's: the next attempt gets one more.
			next, w.kind = t.ended(false, t.version, now).fenced(newID), opFence
			if in.expected != nil && in.expected.epoch == t.epoch { // but its own producer's, if that has asked for it
				next.lastEpoch = t.epoch
			}
		} else {
			next, code = t.initialised(in.expected, newID, in.timeoutMillis, now)
		}
	}
	if code != errcode.None {
		m.answerInit(c, in.request, identity{}, code)
		return
	}
	w.producer = identity{next.producerID, next.epoch}
	m.write(c, t, next, w)
}

func (m *Manager) answerInit(c *step.Context, request parked, p identity, code int16) {
	resp := kmsg.NewPtrInitProducerIDResponse()
	resp.ErrorCode = fenced(code, request.version, initFencedVersion)
	resp.ProducerID, resp.ProducerEpoch = p.id, p.epoch
	if code != errcode.None {
		resp.ProducerID, resp.ProducerEpoch = noProducer, noEpoch
	}
	m.responder.Respond(c, request.id, resp)
}
