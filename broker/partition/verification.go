package partition

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The first batch of a transaction in a partition waits until the transaction's coordinator
// has said that the partition belongs to it (KIP-890): one that comes late, when the
// transaction has ended, would begin another one that nobody ends. Those behind it wait with
// it, so that they stay in their order. With transaction.version 2 the partition joins the
// transaction that way.

// verifyVersion is the version of AddPartitionsToTxn that brokers ask with.
const verifyVersion = 4

// abortableVersion is from where on producers know TRANSACTION_ABORTABLE (KIP-890): they
// abort and go on, where INVALID_TXN_STATE ends them.
const abortableVersion = 11

// joiningVersion is the version of Produce from where on a partition joins a transaction with
// its first batch: producers use it with transaction.version 2 only.
const joiningVersion = 12

// transaction is who writes.
type transaction struct {
	id       string
	producer int64
	epoch    int16
	joins    bool // the partition is made part of it; otherwise its producer has done that
}

// verification is what a coordinator is asked about one transaction.
type verification struct {
	token uint32 // 0: not sent yet, or to be sent again
	txn   transaction
	// Of one that is sent again while the transaction before is being completed:
	due, until clock.Instant
	parts      []verifiedPart
}

type verifiedPart struct {
	key   log.Partition
	epoch int32 // of the leader that asks: whatever comes from a later one is not to be overtaken
	waits []verifyWait
	// overtaken: a marker has come since. What the coordinator says may be of before.
	overtaken bool
}

// verifyWait is a batch of a produce request, or of a coordinator.
type verifyWait struct {
	produce    *Produce
	generation uint32
	part       int32
	batch      *edge.Buffer
	token      edge.Token
}

// verifications are those that are not decided.
type verifications struct {
	next uint32
	list []*verification
	due  bool // some are to be sent before the event is over
	// refused has the first batches that their producers will send again, oldest first.
	refused []firstBatch
}

// mustVerify leaves a batch to wait if its transaction is not known to be open in the
// partition.
func (m *Manager) mustVerify(c *step.Context, p *Partition, t transaction, w verifyWait) bool {
	if !t.joins && (!m.cfg.TransactionPartitionVerificationEnable || m.cfg.Bugs.Has(bugs.NoVerification)) {
		return false
	}
	for _, v := range m.verify.list {
		if v.txn != t {
			continue
		}
		if i := v.part(p.key); i >= 0 && v.parts[i].epoch == p.leaderEpoch {
			v.parts[i].waits = append(v.parts[i].waits, w)
			return true
		}
	}
	if p.log.Ongoing(t.producer, t.epoch) {
		return false
	}
	v := m.unsent(c, t)
	v.parts = append(v.parts, verifiedPart{key: p.key, epoch: p.leaderEpoch, waits: []verifyWait{w}})
	m.verify.due = true
	return true
}

func (v *verification) part(key log.Partition) int {
	return slices.IndexFunc(v.parts, func(p verifiedPart) bool { return p.key == key })
}

// unsent returns the question about a transaction that is yet to be asked.
func (m *Manager) unsent(c *step.Context, t transaction) *verification {
	x := &m.verify
	for _, v := range x.list {
		if v.txn == t && v.token == 0 {
			return v
		}
	}
	patience := min(m.cfg.AddPartitionsRetryMaxMillis, m.cfg.RequestTimeoutMillis)
	v := &verification{txn: t, until: c.Now.Add(clock.Span(patience, time.Millisecond))}
	x.list = append(x.list, v)
	return v
}

// overtake notes that a marker has ended a producer's transaction in a partition. Where each
// has its own epoch, the marker bears that of the next one, which may be waiting here.
func (x *verifications) overtake(key log.Partition, producer int64, epoch int16) {
	x.forgetRefused(key, producer)
	for _, v := range x.list {
		if v.txn.producer != producer || v.txn.joins && epoch <= v.txn.epoch {
			continue
		}
		if i := v.part(key); i >= 0 {
			v.parts[i].overtaken = true
		}
	}
}

// sendVerifications asks the coordinators.
func (m *Manager) sendVerifications(c *step.Context) {
	x := &m.verify
	x.due = false
	for i := 0; i < len(x.list); {
		v := x.list[i]
		if v.token != 0 || v.due > c.Now {
			i++
			continue
		}
		to := m.transactionCoordinator(v.txn.id)
		if to == meta.NoLeader {
			x.list = slices.Delete(x.list, i, i+1)
			m.verified(c, v, func(log.Partition) int16 { return errcode.NotEnoughReplicas })
			continue
		}
		x.next++
		v.token = x.next
		m.sender.Send(c, caller.EncodeCall(to, caller.ChannelVerification, v.request(),
			edge.Token{Owner: step.OwnerPartition, Kind: tokenVerify, A: v.token}))
		i++
	}
}

// transactionCoordinator is the broker that leads the partition of a transactional id, or
// meta.NoLeader.
func (m *Manager) transactionCoordinator(id string) int32 {
	topic := m.image.Topic(meta.TransactionsTopic)
	if topic == nil {
		return meta.NoLeader
	}
	return topic.Partitions[meta.CoordinatorPartition(id, len(topic.Partitions))].Leader
}

func (v *verification) request() *kmsg.AddPartitionsToTxnRequest {
	txn := kmsg.NewAddPartitionsToTxnRequestTransaction()
	txn.TransactionalID, txn.ProducerID, txn.ProducerEpoch, txn.VerifyOnly = v.txn.id, v.txn.producer, v.txn.epoch, !v.txn.joins
	for i := range v.parts {
		key := v.parts[i].key
		if n := len(txn.Topics); n == 0 || txn.Topics[n-1].Topic != key.Topic {
			t := kmsg.NewAddPartitionsToTxnRequestTransactionTopic()
			t.Topic = key.Topic
			txn.Topics = append(txn.Topics, t)
		}
		t := &txn.Topics[len(txn.Topics)-1]
		t.Partitions = append(t.Partitions, key.Index)
	}
	req := kmsg.NewPtrAddPartitionsToTxnRequest()
	req.Version = verifyVersion
	req.Transactions = append(req.Transactions, txn)
	return req
}

// verifyReply appends what belongs to its transaction, and refuses the rest.
func (m *Manager) verifyReply(c *step.Context, r *caller.Reply) {
	i := slices.IndexFunc(m.verify.list, func(v *verification) bool { return v.token == r.Token.A })
	if i < 0 {
		return
	}
	v := m.verify.list[i]
	resp := kmsg.NewPtrAddPartitionsToTxnResponse()
	resp.SetVersion(r.Version)
	code := errcode.NotEnoughReplicas // the producer tries again
	if r.Status == caller.OK && resp.ReadFrom(r.Body) == nil {
		code = resp.ErrorCode
	}
	if v.txn.joins && code == errcode.None && verdictOn(resp, v.parts[0].key) == errcode.ConcurrentTransactions && c.Now < v.until {
		v.token, v.due = 0, c.Now.Add(clock.Span(m.cfg.AddPartitionsRetryMillis, time.Millisecond))
		c.Timers.Set(timer.ID{Owner: step.OwnerPartition, Kind: timerVerify, A: r.Token.A}, v.due)
		return
	}
	m.verify.list = slices.Delete(m.verify.list, i, i+1)
	m.verified(c, v, func(key log.Partition) int16 {
		if code != errcode.None {
			return verifyError(code)
		}
		return verifyError(verdictOn(resp, key))
	})
}

// verdictOn finds a partition in the answer about one transaction.
func verdictOn(resp *kmsg.AddPartitionsToTxnResponse, key log.Partition) int16 {
	for i := range resp.Transactions {
		for _, t := range resp.Transactions[i].Topics {
			for _, p := range t.Partitions {
				if t.Topic == key.Topic && p.Partition == key.Index {
					return p.ErrorCode
				}
			}
		}
	}
	return errcode.InvalidTxnState
}

// verifyError is what a producer hears of a coordinator's answer. It knows nothing of the
// question, so what may be otherwise in a moment is NOT_ENOUGH_REPLICAS, as in Kafka.
func verifyError(code int16) int16 {
	switch code {
	case errcode.None, errcode.InvalidTxnState, errcode.InvalidProducerEpoch, errcode.ConcurrentTransactions:
		return code
	case errcode.InvalidProducerIDMapping, errcode.TransactionAbortable:
		return errcode.InvalidTxnState
	case errcode.ProducerFenced:
		return errcode.InvalidProducerEpoch
	}
	return errcode.NotEnoughReplicas
}

// hears is what one hears who waits. That the transaction before is still being completed is an answer for producers
// whose partitions join with their first batch; others would give up (KIP-890).
func (w *verifyWait) hears(code int16) int16 {
	if code == errcode.ConcurrentTransactions && (w.produce == nil || w.produce.Version < joiningVersion) {
		return errcode.NotEnoughReplicas
	}
	return code
}

// verified decides about all that waits for an answer.
func (m *Manager) verified(c *step.Context, v *verification, codeOf func(log.Partition) int16) {
	for i := range v.parts {
		part := &v.parts[i]
		code := codeOf(part.key)
		switch p := m.Get(part.key); {
		case p == nil || p.role != Leader || p.leaderEpoch != part.epoch:
			code = errcode.NotLeaderForPartition
		case code == errcode.None && part.overtaken:
			code = errcode.InvalidTxnState
		}
		for _, w := range part.waits {
			code := w.hears(code)
			switch {
			case w.produce == nil && code == errcode.None:
				m.AppendInternal(c, part.key, w.batch, w.token)
				w.batch.Release()
			case w.produce == nil:
				m.internal.done(InternalResult{Kind: InternalAppended, Token: w.token, Error: code, BaseOffset: -1, LastOffset: -1})
				w.batch.Release()
			case w.produce.generation != w.generation || w.produce.Parts[w.part].decided: // it has timed out
			default:
				m.admitFirstBatch(c, v.txn, part, w, code)
			}
		}
	}
}

// refuse says why a part's transaction is not to have it.
func (p *Produce) refuse(part int32, code int16) {
	if code == errcode.InvalidTxnState {
		p.Parts[part].ErrorMessage = "the partition does not belong to the transaction"
		if p.Version >= abortableVersion {
			code = errcode.TransactionAbortable
		}
	}
	p.Parts[part].ErrorCode = code
}

// transactionOf returns who writes the batch of a produce request's part; false if it is
// not part of a transaction.
func transactionOf(req *Produce, part *ProducePart) (transaction, bool) {
	if req.TransactionalID == "" {
		return transaction{}, false
	}
	batch, _ := record.Split(req.Frame.Bytes()[part.From:part.To])
	if batch == nil || !batch.Attributes().Transactional() {
		return transaction{}, false
	}
	return transaction{req.TransactionalID, batch.ProducerID(), batch.ProducerEpoch(), req.Version >= joiningVersion}, true
}
