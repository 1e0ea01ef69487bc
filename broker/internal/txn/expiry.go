package txn

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// expireRecordsMax bounds the tombstones of one batch.
const expireRecordsMax = 1000

func shardTimer(kind uint8, index int32) timer.ID {
	return timer.ID{Owner: step.OwnerTxn, Kind: kind, A: uint32(index)}
}

// watchTimeouts looks at a shard's transactions from time to time as long as there are any.
func (m *Manager) watchTimeouts(c *step.Context, s *shard) {
	for _, t := range s.txns { //lint:maporder any one will do
		if t.state == Ongoing || t.next != nil && t.next.state == Ongoing {
			m.watchTimeoutsSoon(c, s.index)
			return
		}
	}
}

func (m *Manager) watchTimeoutsSoon(c *step.Context, index int32) {
	id := shardTimer(timerTimeouts, index)
	if _, set := c.Timers.Pending(id); !set {
		c.Timers.Set(id, c.NextRun(step.Every(clock.Span(m.cfg.TransactionAbortTimedOutIntervalMillis, time.Millisecond))))
	}
}

// abortTimedOut ends transactions that have taken longer than their producers said they
// would, and fences those (KAFKA-6119).
func (m *Manager) abortTimedOut(c *step.Context, index int32) {
	s := m.shards[index]
	if s == nil || m.runtime.Check(index) != errcode.None {
		return // the next Loaded looks again
	}
	now := int64(c.Wall)
	late := func(t *transaction) bool {
		return t.state == Ongoing && t.next == nil && now-t.started >= int64(t.timeoutMillis)
	}
	for _, t := range s.sorted(late) {
		if m.runtime.Full(index) {
			break // the next time
		}
		nextID := int64(noProducer)
		if t.outlives() {
			var code int16
			if nextID, code = m.producerIDAtOnce(c); code != errcode.None {
				continue // the next time
			}
		}
		c.Logf(edge.Info, "aborting the transaction of %q: it has been open for %d ms", t.id, now-t.started)
		next := t.ended(false, t.version, now)
		if !m.cfg.Bugs.Has(bugs.TimeOutWithoutFencing) {
			next = next.fenced(nextID)
		}
		m.write(c, t, next, op{kind: opTimeout})
	}
	m.watchTimeouts(c, s)
}

func (m *Manager) setExpiryTimer(c *step.Context, index int32) {
	c.Timers.Set(shardTimer(timerExpiry, index), c.NextRun(step.Every(clock.Span(m.cfg.TransactionRemoveExpiredIntervalMillis, time.Millisecond))))
}

// expire removes transactional ids that nobody has used for transactional.id.expiration.ms.
func (m *Manager) expire(c *step.Context, index int32) {
	s := m.shards[index]
	if s == nil || m.runtime.Check(index) != errcode.None {
		return
	}
	m.setExpiryTimer(c, index)
	unused := func(t *transaction) bool {
		return t.state.idle() && t.next == nil && int64(c.Wall)-t.updated >= m.cfg.TransactionalIDExpirationMillis
	}
	for batch := range slices.Chunk(s.sorted(unused), expireRecordsMax) {
		if m.runtime.Full(index) {
			return // the next time
		}
		w := op{kind: opExpire}
		m.records.Reset()
		for _, t := range batch {
			t.state.mustLeadTo(Dead, t.id)
			t.next = &status{state: Dead}
			m.records.Delete(&kmsg.TxnMetadataKey{TransactionalID: t.id})
			w.expired = append(w.expired, t.serial)
		}
		c.Logf(edge.Info, "expiring %d transactional ids of %s-%d", len(batch), meta.TransactionsTopic, index)
		m.runtime.Write(c, index, &m.records, w)
	}
}
