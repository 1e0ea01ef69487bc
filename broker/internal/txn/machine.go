package txn

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// What the coordinator's runtime calls: Manager is a coordinator.Machine.
var _ coordinator.Machine[op] = (*Manager)(nil)

// opKind says what a write is for.
type opKind uint8

const (
	opInitialise opKind = iota + 1 // InitProducerId
	opFence                        // one that has to end the transaction of another producer first
	opAdd                          // AddPartitionsToTxn
	opAddOffsets                   // AddOffsetsToTxn
	opEnd                          // EndTxn
	opTimeout                      // the time of a transaction is up
	opComplete                     // every partition has its marker
	opExpire                       // transactional ids that are no more
)

// op is what waits for a write.
type op struct {
	kind     opKind
	txn      uint64 // serial; 0 if it is about several
	request  parked
	producer identity  // the answer of opInitialise and, from EndTxn 5 on, of opEnd
	addition *addition // of opAdd
	index    int       // of the transaction in the addition
	expired  []uint64  // serials of opExpire
}

// Loading begins a shard's state anew.
func (m *Manager) Loading(_ *step.Context, index int32) {
	m.shards[index] = &shard{index: index, txns: make(map[string]*transaction)}
}

// Replay applies one record of the log.
func (m *Manager) Replay(c *step.Context, index int32, r coordinator.Record) {
	s := m.shards[index]
	var key kmsg.TxnMetadataKey
	err := key.ReadFrom(r.Key)
	if err == nil && key.Version == 0 { // others are for newer protocols
		err = m.replay(s, key.TransactionalID, r.Value)
	}
	if err != nil {
		// One bad record must not take the whole partition's transactions away.
		c.Logf(edge.Error, "skipping a record of %s-%d: %v", meta.TransactionsTopic, index, err)
	}
}

func (m *Manager) replay(s *shard, id string, value []byte) error {
	t := s.txns[id]
	if value == nil {
		if t != nil { // a tombstone may outlive what it deleted
			m.forget(t)
		}
		return nil
	}
	now, err := statusOf(value)
	if err != nil {
		return err
	}
	if t == nil {
		m.newTransaction(s, id, now)
		return nil
	}
	if t.next != nil {
		now.lastEpoch = t.next.lastEpoch
	}
	t.status = now
	return nil
}

// Loaded takes up the transactions of the log where the coordinator before has left them.
func (m *Manager) Loaded(c *step.Context, index int32) {
	s := m.shards[index]
	for _, t := range s.sorted(func(t *transaction) bool { return t.state.prepared() }) {
		m.goOn(c, t)
	}
	m.watchTimeouts(c, s)
	m.setExpiryTimer(c, index)
	if len(s.txns) > 0 {
		c.Logf(edge.Info, "coordinating %d transactional ids of %s-%d", len(s.txns), meta.TransactionsTopic, index)
	}
}

// Unloaded forgets a shard. Markers under way are not waited for: whoever coordinates next
// sends them again.
func (m *Manager) Unloaded(c *step.Context, index int32) {
	for _, t := range m.shards[index].txns { //lint:maporder all are forgotten
		m.forget(t)
	}
	c.Timers.Cancel(shardTimer(timerTimeouts, index))
	c.Timers.Cancel(shardTimer(timerExpiry, index))
	delete(m.shards, index)
}

// Landed says that a write has reached the log or never will: the next one may come, and
// what the log says now is gone on with.
func (m *Manager) Landed(c *step.Context, _ int32, w *op) {
	for _, serial := range w.expired {
		if t := m.txns[serial]; t != nil {
			t.next = nil
		}
	}
	t := m.txns[w.txn]
	if t == nil {
		return
	}
	t.next = nil
	if !logged(t) {
		m.forget(t) // the log has never heard of it
		return
	}
	m.goOn(c, t)
}

// Decided answers whoever waits for a write.
func (m *Manager) Decided(c *step.Context, _ int32, w *op, code int16, _ bool) {
	if code == errcode.MessageTooLarge {
		code = errcode.UnknownServerError
	}
	switch w.kind {
	case opInitialise:
		m.answerInit(c, w.request, w.producer, code)
	case opFence:
		if code == errcode.None {
			code = errcode.ConcurrentTransactions // until the transaction is over
		}
		m.answerInit(c, w.request, identity{}, code)
	case opAdd:
		m.additionDecided(c, w.addition, w.index, code)
	case opAddOffsets:
		m.answerAddOffsets(c, w.request, code)
	case opEnd:
		m.answerEnd(c, w.request, w.producer, code)
	}
}

// write makes a transition by a record. Until that is decided t.next tells of it.
func (m *Manager) write(c *step.Context, t *transaction, next status, w op) {
	t.state.mustLeadTo(next.state, t.id)
	t.next, w.txn = &next, t.serial
	m.records.Reset()
	m.records.Put(&kmsg.TxnMetadataKey{TransactionalID: t.id}, next.value())
	m.runtime.Write(c, t.shard, &m.records, w)
}
