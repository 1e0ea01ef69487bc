// Package fakelog is the log of a coordinator for tests: one partition in memory, whose
// replication is a high watermark that moves at once, or when the test says so.
package fakelog

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
)

// Log is partition 0 of a coordinator's topic.
type Log struct {
	Topic       string
	TopicID     meta.TopicID
	Leader      bool // this broker leads it
	LeaderEpoch int32
	Hold        bool  // appended batches stay above the high watermark
	Refuse      int16 // the code for appends, if it is not 0
	Slow        bool  // a transaction is confirmed when the test says so

	Batches []*edge.Buffer
	Start   int64
	End     int64
	Mark    int64 // the high watermark

	waiting    []partition.InternalResult
	results    []partition.InternalResult
	confirming []confirming
}

// confirming is a batch whose transaction has not been confirmed yet.
type confirming struct {
	batch *edge.Buffer
	token edge.Token
}

var _ coordinator.Log = (*Log)(nil)

// Replica implements coordinator.Log.
func (l *Log) Replica(key log.Partition) (coordinator.Replica, bool) {
	return coordinator.Replica{Leader: l.Leader, TopicID: l.TopicID, LeaderEpoch: l.LeaderEpoch, StartOffset: l.Start, AppendEnd: l.End, HighWatermark: l.Mark},
		key == log.Partition{Topic: l.Topic}
}

// AppendInternal implements coordinator.Log.
func (l *Log) AppendInternal(_ *step.Context, _ log.Partition, b *edge.Buffer, token edge.Token) (int64, int16) {
	res := partition.InternalResult{Kind: partition.InternalAppended, Token: token, Error: l.Refuse, BaseOffset: -1, LastOffset: -1}
	if l.Refuse != 0 {
		l.results = append(l.results, res)
		return -1, l.Refuse
	}
	batch := record.Batch(b.Bytes())
	if batch.Attributes().Control() {
		l.overtake(batch.ProducerID())
	}
	batch.SetBaseOffset(l.End)
	if err := batch.CheckCRC(); err != nil {
		panic(err)
	}
	res.BaseOffset, l.End = l.End, batch.NextOffset()
	res.LastOffset = l.End - 1
	l.Batches = append(l.Batches, b.Retain())
	l.waiting = append(l.waiting, res)
	if !l.Hold {
		l.Commit()
	}
	return res.BaseOffset, 0
}

// AppendTransactional implements coordinator.Log.
func (l *Log) AppendTransactional(_ *step.Context, _ log.Partition, b *edge.Buffer, _ string, _ bool, token edge.Token) {
	l.confirming = append(l.confirming, confirming{b.Retain(), token})
	if !l.Slow {
		l.Confirm(0)
	}
}

// Confirm is what the transactions' coordinator has to say: 0 if they are open.
func (l *Log) Confirm(code int16) {
	was := l.Refuse
	if code != 0 {
		l.Refuse = code
	}
	for _, w := range l.confirming {
		l.AppendInternal(nil, log.Partition{}, w.batch, w.token)
	}
	l.confirming, l.Refuse = nil, was
}

// overtake ends a transaction before what waits for its confirmation, which must not come
// after it.
func (l *Log) overtake(producerID int64) {
	l.confirming = slices.DeleteFunc(l.confirming, func(w confirming) bool {
		if record.Batch(w.batch.Bytes()).ProducerID() != producerID {
			return false
		}
		l.results = append(l.results, partition.InternalResult{
			Kind: partition.InternalAppended, Token: w.token, Error: errcode.InvalidTxnState, BaseOffset: -1, LastOffset: -1,
		})
		return true
	})
}

// Commit moves the high watermark to the end.
func (l *Log) Commit() {
	l.Mark = l.End
	l.results = append(l.results, l.waiting...)
	l.waiting = nil
}

// Doubt ends what is in flight so that nobody knows: the batches stay.
func (l *Log) Doubt() {
	for i := range l.waiting {
		l.waiting[i].Error = errcode.NotEnoughReplicasAfterAppend
	}
	l.Commit()
}

// StepDown loses what is above the high watermark, or only the knowledge of it.
func (l *Log) StepDown(truncate bool) {
	l.Leader, l.waiting, l.confirming = false, nil, nil
	for truncate && l.End > l.Mark {
		last := record.Batch(l.Batches[len(l.Batches)-1].Bytes())
		l.Batches, l.End = l.Batches[:len(l.Batches)-1], last.BaseOffset()
	}
}

// Elect makes this broker the leader again, in the next epoch. With lag its high watermark
// stays where it was until the next commit.
func (l *Log) Elect(lag bool) {
	l.Leader, l.results = true, nil
	l.LeaderEpoch++
	if !lag {
		l.Mark = l.End
	}
}

// Records calls visit with each record, in the order of the log.
func (l *Log) Records(visit func(offset int64, r *record.Record)) error {
	for _, b := range l.Batches {
		var r record.Reader
		batch := record.Batch(b.Bytes())
		if err := r.Reset(batch, nil); err != nil {
			return err
		}
		for i := batch.BaseOffset(); ; i++ {
			rec, ok, err := r.Next()
			if err != nil {
				return err
			}
			if !ok {
				break
			}
			visit(i, rec)
		}
	}
	return nil
}

// DeleteInternal removes whole batches before an offset, as segments are.
func (l *Log) DeleteInternal(_ *step.Context, _ log.Partition, before int64) {
	l.Start = max(l.Start, min(before, l.Mark))
	l.Batches = slices.DeleteFunc(l.Batches, func(b *edge.Buffer) bool { return record.Batch(b.Bytes()).NextOffset() <= l.Start })
}

// ReadInternal implements coordinator.Log.
func (l *Log) ReadInternal(_ *step.Context, _ log.Partition, from int64, maxBytes int, _ edge.Token, dst []edge.Slice) log.ReadResult {
	r := log.ReadResult{Slices: dst, Next: from}
	for _, b := range l.Batches {
		batch := record.Batch(b.Bytes())
		if batch.LastOffset() < from || r.Bytes >= maxBytes {
			continue
		}
		b.Retain()
		r.Slices, r.Bytes, r.Next = append(r.Slices, b.All()), r.Bytes+b.Len(), batch.NextOffset()
	}
	return r
}

// TakeInternal implements coordinator.Log.
func (l *Log) TakeInternal(_ uint8, dst []partition.InternalResult) []partition.InternalResult {
	dst = append(dst, l.results...)
	l.results = l.results[:0]
	return dst
}
