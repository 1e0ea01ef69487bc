package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/fakelog"
	"github.com/windtunnel/windtunnel/broker/record"
)

// Producers in the random lives, which commit the offsets of one partition in transactions
// while others commit them as usual. Whatever happens,
//   - OffsetFetch shows what the log has decided: the partition's newest record, below the
//     high watermark, that is not part of a transaction which is open or was aborted;
//   - who asks for a stable offset gets none while a transaction is open that has committed
//     one, and nothing that was sent before the answer comes into the log after it, since
//     the same records would be read twice then (KIP-447).

// transformed is the partition of "orders" whose offsets are committed in transactions.
const transformed int32 = 1

type lifeTransactions struct {
	producers [3]lifeProducer
	stable    map[string][]stableAnswer // by group
}

type lifeProducer struct {
	began  bool
	ending bool // its marker is to be written until that has worked
	how    record.ControlType
}

// stableAnswer is the end of the log, and of the offsets issued, when a stable offset was told.
type stableAnswer struct{ end, issued int64 }

// transact lets a producer commit, or its transaction end, which once begun must come through.
func (l *lives) transact() {
	id := rapid.IntRange(0, len(l.producers)-1).Draw(l.t, "producer")
	p := &l.producers[id]
	switch what := rapid.IntRange(0, 9).Draw(l.t, "transact"); {
	case what == 0:
		l.Log.Slow = true
	case what < 3:
		l.Log.Slow = false
		l.Log.Confirm(rapid.SampledFrom([]int16{0, 0, 0, errcode.InvalidTxnState, 13}).Draw(l.t, "confirm"))
		l.Settle()
	case p.ending:
		l.world.end(int64(id), p.how)
	case p.began && what < 6:
		p.ending = true
		p.how = rapid.SampledFrom([]record.ControlType{record.ControlAbort, record.ControlCommit}).Draw(l.t, "how")
		l.world.end(int64(id), p.how)
	default:
		p.began = true
		l.commitInTransaction(int64(id), rapid.SampledFrom(l.clients).Draw(l.t, "client"))
	}
}

// commitInTransaction is on behalf of a consumer, which may not be told.
func (l *lives) commitInTransaction(producer int64, cl *lifeClient) {
	l.issued++
	r := kmsg.NewPtrTxnOffsetCommitRequest()
	r.SetVersion(4)
	r.TransactionalID, r.ProducerID, r.Group = "t", producer, cl.group
	if rapid.Bool().Draw(l.t, "told") && cl.member != "" {
		r.MemberID, r.Generation, r.InstanceID = cl.member, cl.generation, cl.instance
	}
	t, p := kmsg.NewTxnOffsetCommitRequestTopic(), kmsg.NewTxnOffsetCommitRequestTopicPartition()
	t.Topic, p.Partition, p.Offset = "orders", transformed, l.issued
	t.Partitions = append(t.Partitions, p)
	r.Topics = append(r.Topics, t)
	l.send("producer", r)
}

// ended hears of a marker.
func (l *lives) ended(producerID int64, code int16) {
	switch code {
	case errcode.None:
		l.producers[producerID] = lifeProducer{}
	case errcode.NotLeaderForPartition, errcode.MessageTooLarge: // the log is made to refuse with the second
	default:
		l.t.Fatalf("a marker's code is %d", code)
	}
}

func (l *lives) endAll() {
	for id := range l.producers {
		l.world.end(int64(id), l.producers[id].how)
	}
}

// compareWithLog judges what was told of the partition.
func (l *lives) compareWithLog(group string, got *kmsg.OffsetFetchResponseGroupTopicPartition, stable bool) {
	want, open := decided(&l.Log, group)
	if got.ErrorCode == errcode.UnstableOffsetCommit {
		if !stable {
			l.t.Fatalf("%s did not ask for stable offsets", group)
		}
		return
	}
	if got.ErrorCode != errcode.None || got.Offset != want {
		l.t.Fatalf("%s is told %d, code %d; the log says %d", group, got.Offset, got.ErrorCode, want)
	}
	if !stable {
		return
	}
	if open {
		l.t.Fatalf("%s is told %d, and a transaction is open", group, got.Offset)
	}
	if l.stable == nil {
		l.stable = make(map[string][]stableAnswer)
	}
	l.stable[group] = append(l.stable[group], stableAnswer{l.Log.End, l.issued})
}

// nothingLate looks for commits that came into the log after somebody was told an offset that
// was to be stable, and had been sent before.
func (l *lives) nothingLate() {
	for _, r := range offsetRecords(&l.Log) {
		late := func(a stableAnswer) bool { return r.at >= a.end && r.offset <= a.issued }
		if r.transactional && slices.ContainsFunc(l.stable[r.group], late) {
			l.t.Fatalf("%s was told a stable offset before %d came into the log", r.group, r.offset)
		}
	}
}

// offsetRecord is one of the partition, as the log has it.
type offsetRecord struct {
	group         string
	at            int64
	offset        int64 // -1 for a tombstone
	transactional bool
	ended, aborts bool // the transaction, below the high watermark
}

func offsetRecords(l *fakelog.Log) (list []offsetRecord) {
	var reader record.Reader
	var scratch record.Scratch
	open := make(map[int64][]int) // records by producer
	for _, b := range l.Batches {
		batch := record.Batch(b.Bytes())
		if batch.Attributes().Control() {
			marker, err := batch.Marker()
			if err != nil {
				panic(err)
			}
			for _, i := range open[marker.ProducerID] {
				list[i].ended, list[i].aborts = batch.BaseOffset() < l.Mark, marker.Type == record.ControlAbort
			}
			delete(open, marker.ProducerID)
			continue
		}
		if err := reader.Reset(batch, &scratch); err != nil {
			panic(err)
		}
		for rec, ok, _ := reader.Next(); ok; rec, ok, _ = reader.Next() {
			var k kmsg.OffsetCommitKey
			if rec.Key[1] != byte(keyOffsetCommit) || k.ReadFrom(rec.Key) != nil || k.Partition != transformed {
				continue
			}
			r := offsetRecord{group: k.Group, at: reader.Offset(), offset: -1, transactional: batch.Attributes().Transactional()}
			if rec.Value != nil {
				var v kmsg.OffsetCommitValue
				if err := v.ReadFrom(rec.Value); err != nil {
					panic(err)
				}
				r.offset = v.Offset
			}
			if r.transactional {
				open[batch.ProducerID()] = append(open[batch.ProducerID()], len(list))
			}
			list = append(list, r)
		}
	}
	return list
}

// decided is the offset that a group has in the end of what is committed, -1 for none, and
// whether a transaction may still change it.
func decided(l *fakelog.Log, group string) (offset int64, open bool) {
	offset = -1
	for _, r := range offsetRecords(l) {
		switch {
		case r.group != group || r.at >= l.Mark:
		case !r.transactional:
			offset, open = r.offset, open && r.offset >= 0
		case !r.ended:
			open = true
		case !r.aborts:
			offset = r.offset
		}
	}
	return offset, open
}
