package partition

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// A log that does not know a producer may accept any sequence number. If the verification of a transaction's first batch fails, the
// second batch could overtake the first, whose every retry would then be out of order. Apache Kafka prevents that in two ways.
// With transaction.version 2 such a producer must start at 0. Before that version, the leader remembers the batch that it has refused.

// firstBatch is a batch with which a transaction tries to begin in a partition.
type firstBatch struct {
	txn         transaction
	key         log.Partition
	leaderEpoch int32
	sequence    int32
}

// refusedMax bounds the memory for producers that never come back.
const refusedMax = 1024

// admitFirstBatch appends or refuses a producer's batch. code is the result of its verification.
func (m *Manager) admitFirstBatch(c *step.Context, txn transaction, part *verifiedPart, w verifyWait, code int16) {
	sent := &w.produce.Parts[w.part]
	if p := m.Get(part.key); code != errcode.NotLeaderForPartition && !p.log.KnowsProducer(txn.producer) {
		batch, _ := record.Split(w.produce.Frame.Bytes()[sent.From:sent.To])
		code = m.verify.keepOrder(firstBatch{txn, part.key, part.epoch, batch.BaseSequence()}, code)
	}
	if code == errcode.None {
		m.appendPart(c, w.produce, w.part)
		return
	}
	w.produce.refuse(w.part, code)
	m.decide(c, w.produce, w.part, sent.ErrorCode)
}

// keepOrder takes a batch of a producer that the log does not know, and the result of its verification. It returns the batch's error.
func (x *verifications) keepOrder(b firstBatch, code int16) int16 {
	overtakes := b.txn.joins && b.sequence > 0 || slices.ContainsFunc(x.refused, func(old firstBatch) bool {
		return old.txn == b.txn && old.key == b.key && old.leaderEpoch == b.leaderEpoch && old.sequence < b.sequence
	})
	switch {
	case overtakes && code == errcode.None:
		mark.Hit("second-batch-verified-first")
		return errcode.OutOfOrderSequenceNumber
	case overtakes:
		return code
	}
	x.forgetRefused(b.key, b.txn.producer)
	if code != errcode.None {
		x.refused = append(x.refused[max(0, len(x.refused)+1-refusedMax):], b)
	}
	return code
}

func (x *verifications) forgetRefused(key log.Partition, producer int64) {
	x.refused = slices.DeleteFunc(x.refused, func(b firstBatch) bool { return b.key == key && b.txn.producer == producer })
}
