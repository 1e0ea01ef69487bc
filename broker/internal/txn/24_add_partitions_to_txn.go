package txn

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// AddPartitionsToTxn (key 24, versions 0 to 5): partitions join a transaction before the
// producer writes to them, and are in the log when it hears of it (a beginning that only
// memory knows is lost with the coordinator).
//
//   - 2 and later know PRODUCER_FENCED.
//   - 4 and later are for brokers: several transactions at a time. Whoever leads a partition
//     asks whether it belongs to one or, with transaction.version 2, sees to it (KIP-890).

const (
	addFencedVersion = 2
	addBatchVersion  = 4
)

// addition is an AddPartitionsToTxn whose writes are in flight.
type addition struct {
	request parked
	results []additionResult // in the order of the request
	waiting int              // transactions that are not decided, and one while the request is handled
}

// additionResult is what is answered of one transaction: a code for each partition.
type additionResult struct {
	id     string
	topics []kmsg.AddPartitionsToTxnResponseTransactionTopic
}

// AddPartitionsToTxn answers when the partitions are in the log, or at once.
func (m *Manager) AddPartitionsToTxn(c *step.Context, r *conn.Request) {
	var req kmsg.AddPartitionsToTxnRequest
	if !conn.Decode(m.responder, c, r, &req) {
		return
	}
	if r.Version < addBatchVersion {
		one := kmsg.NewAddPartitionsToTxnRequestTransaction()
		one.TransactionalID, one.ProducerID, one.ProducerEpoch = req.TransactionalID, req.ProducerID, req.ProducerEpoch
		for _, t := range req.Topics {
			one.Topics = append(one.Topics, kmsg.AddPartitionsToTxnRequestTransactionTopic{Topic: t.Topic, Partitions: t.Partitions})
		}
		req.Transactions = append(req.Transactions, one)
	} else if !m.gate.MayCluster(r.Session, acl.ClusterAction) {
		resp := kmsg.NewPtrAddPartitionsToTxnResponse()
		resp.ErrorCode = errcode.ClusterAuthorizationFailed
		m.responder.Respond(c, r.ID, resp)
		return
	}
	a := &addition{request: parked{r.ID, r.Version}, results: make([]additionResult, len(req.Transactions)), waiting: 1}
	for i := range req.Transactions {
		t := &req.Transactions[i]
		a.results[i] = additionResult{t.TransactionalID, resultsOf(t)}
		var code int16
		switch {
		case r.Version < addBatchVersion && !m.may(r, acl.Write, t.TransactionalID):
			code = errcode.TransactionalIDAuthorizationFailed
		case m.refusePartitions(r, &a.results[i]):
			continue
		case t.VerifyOnly:
			code = m.verify(t, &a.results[i])
		default:
			a.waiting++
			var version int16
			if r.Version >= addBatchVersion {
				version = transactionVersion2
			}
			code = m.add(c, t.TransactionalID, identity{t.ProducerID, t.ProducerEpoch}, partitionsOf(t), version,
				op{kind: opAdd, addition: a, index: i})
			if code == inFlight {
				continue
			}
			a.waiting--
		}
		a.fail(i, code)
	}
	m.additionDecided(c, a, -1, errcode.None)
}

func resultsOf(t *kmsg.AddPartitionsToTxnRequestTransaction) []kmsg.AddPartitionsToTxnResponseTransactionTopic {
	topics := make([]kmsg.AddPartitionsToTxnResponseTransactionTopic, len(t.Topics))
	for i := range t.Topics {
		topics[i].Topic = t.Topics[i].Topic
		for _, p := range t.Topics[i].Partitions {
			topics[i].Partitions = append(topics[i].Partitions, kmsg.AddPartitionsToTxnResponseTransactionTopicPartition{Partition: p})
		}
	}
	return topics
}

func partitionsOf(t *kmsg.AddPartitionsToTxnRequestTransaction) (list []topicPartition) {
	for i := range t.Topics {
		for _, p := range t.Topics[i].Partitions {
			list = append(list, topicPartition{t.Topics[i].Topic, p})
		}
	}
	return list
}

// refusePartitions notes which partitions cannot join. One is enough: then none of them does.
func (m *Manager) refusePartitions(r *conn.Request, result *additionResult) (refused bool) {
	for i := range result.topics {
		t := &result.topics[i]
		topic := m.image.Topic(t.Topic)
		// Offsets join by AddOffsetsToTxn, and nothing else is written to such a topic.
		denied := r.Version < addBatchVersion && (meta.IsInternalTopic(t.Topic) || !m.gate.May(r.Session, acl.Write, acl.Topic, t.Topic))
		for k := range t.Partitions {
			p := &t.Partitions[k]
			switch {
			case denied:
				p.ErrorCode = errcode.TopicAuthorizationFailed
			case topic == nil || p.Partition < 0 || int(p.Partition) >= len(topic.Partitions):
				p.ErrorCode = errcode.UnknownTopicOrPartition
			}
			refused = refused || p.ErrorCode != errcode.None
		}
	}
	if refused {
		result.fail(errcode.OperationNotAttempted)
	}
	return refused
}

// inFlight is no code of Kafka's: the answer comes when the write is decided.
const inFlight int16 = -2

// add makes partitions part of the producer's transaction, which begins with the first.
func (m *Manager) add(c *step.Context, id string, p identity, added []topicPartition, version int16, w op) int16 {
	t, code := m.lookUp(id)
	if code != errcode.None {
		return code
	}
	if t.next != nil || t.state.prepared() {
		return errcode.ConcurrentTransactions // first, since who is admitted is about to change
	}
	if code = t.admits(p); code != errcode.None {
		return code
	}
	next := t.extended(added, version, int64(c.Wall))
	if t.state == Ongoing && len(next.partitions) == len(t.partitions) {
		return errcode.None
	}
	if m.runtime.Full(t.shard) {
		return errcode.CoordinatorNotAvailable
	}
	m.write(c, t, next, w)
	if t.state != Ongoing {
		m.watchTimeoutsSoon(c, t.shard)
	}
	return inFlight
}

// verify tells whoever leads partitions whether they belong to the transaction. What is on
// its way into the log does not matter: they look again when they append (KAFKA-14884).
func (m *Manager) verify(req *kmsg.AddPartitionsToTxnRequestTransaction, result *additionResult) int16 {
	t, code := m.lookUp(req.TransactionalID)
	if code == errcode.None {
		code = t.admits(identity{req.ProducerID, req.ProducerEpoch})
	}
	if code == errcode.None && t.state.prepared() {
		code = errcode.ConcurrentTransactions
	}
	if code != errcode.None {
		return code
	}
	for i := range result.topics {
		for k := range result.topics[i].Partitions {
			if p := &result.topics[i].Partitions[k]; !t.contains(topicPartition{result.topics[i].Topic, p.Partition}) {
				p.ErrorCode = errcode.TransactionAbortable
			}
		}
	}
	return errcode.None
}

// fail gives all partitions that have no error yet the same one.
func (r *additionResult) fail(code int16) {
	for i := range r.topics {
		for k := range r.topics[i].Partitions {
			if p := &r.topics[i].Partitions[k]; p.ErrorCode == errcode.None {
				p.ErrorCode = code
			}
		}
	}
}

func (a *addition) fail(index int, code int16) {
	a.results[index].fail(fenced(code, a.request.version, addFencedVersion))
}

// additionDecided notes how one transaction's write ended and answers with the last.
func (m *Manager) additionDecided(c *step.Context, a *addition, index int, code int16) {
	if index >= 0 {
		a.fail(index, code)
	}
	if a.waiting--; a.waiting > 0 {
		return
	}
	resp := kmsg.NewPtrAddPartitionsToTxnResponse()
	for i := range a.results {
		r := &a.results[i]
		if a.request.version >= addBatchVersion {
			resp.Transactions = append(resp.Transactions, kmsg.AddPartitionsToTxnResponseTransaction{TransactionalID: r.id, Topics: r.topics})
			continue
		}
		for _, t := range r.topics {
			out := kmsg.AddPartitionsToTxnResponseTopic{Topic: t.Topic}
			for _, p := range t.Partitions {
				out.Partitions = append(out.Partitions, kmsg.AddPartitionsToTxnResponseTopicPartition{Partition: p.Partition, ErrorCode: p.ErrorCode})
			}
			resp.Topics = append(resp.Topics, out)
		}
	}
	m.responder.Respond(c, a.request.id, resp)
}
