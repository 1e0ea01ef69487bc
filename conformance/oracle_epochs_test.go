//go:build jvm

package conformance

import (
	"github.com/twmb/franz-go/pkg/kmsg"
)

// epochs is a transactional id of transaction.version 2 (KIP-890): EndTxn gives its producer
// the epoch of the next transaction, and partitions join one by being written to.
type epochs struct{ transacting }

const (
	produceJoining = 12 // and later
	commitJoining  = 5  // and later
	endRaising     = 5
)

func (x epochs) end(name string, epoch int16, commit bool) {
	x.o.askAt(endRaising, name, func(s *side) kmsg.Request {
		req := kmsg.NewPtrEndTxnRequest()
		req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Commit = s.nameOf(x.name), x.id(s, 0), epoch, commit
		return req
	})
}

func (x epochs) produce(name string, partition int32, epoch int16, sequence int32, value string) {
	last := x.o.ranges[int16(kmsg.Produce)].max
	x.o.askAt(max(produceJoining, last-x.o.pass), name, func(s *side) kmsg.Request {
		b := newBatch(value).by(x.id(s, 0), epoch, sequence)
		b.Attributes = 0x10
		req := s.produce("ledger", partition, -1, b.seal())
		req.TransactionID = pointer(s.nameOf(x.name))
		return req
	})
}

func (x epochs) commitOffsets(name string, epoch int16, change func(r *kmsg.TxnOffsetCommitRequest)) {
	last := x.o.ranges[int16(kmsg.TxnOffsetCommit)].max
	x.o.askAt(max(commitJoining, last-x.o.pass), name, func(s *side) kmsg.Request {
		req := kmsg.NewPtrTxnOffsetCommitRequest()
		req.TransactionalID, req.Group, req.ProducerID, req.ProducerEpoch = s.nameOf(x.name), s.nameOf("epochs group"), x.id(s, 0), epoch
		p := kmsg.NewTxnOffsetCommitRequestTopicPartition()
		p.Partition, p.Offset = 0, 7
		req.Topics = []kmsg.TxnOffsetCommitRequestTopic{
			{Topic: s.nameOf("ledger"), TopicID: s.id("ledger"), Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{p}},
		}
		if change != nil {
			change(req)
		}
		return req
	})
}

// epochsScript is what transaction.version 2 does otherwise. It knows the epochs: what the
// answers say of them is compared.
func epochsScript(o *oracle) {
	x := epochs{transacting{o, "epochs"}}
	x.initialise("with an epoch for each", nil)
	x.end("commit of nothing yet", 0, true)
	x.produce("joining", 0, 0, 0, "a")
	x.produce("joined", 0, 0, 1, "b")
	x.produce("joining another", 1, 0, 0, "c")
	x.produce("joining in a newer epoch", 2, 3, 0, "x")
	x.commitOffsets("joining", 0, nil)
	x.commitOffsets("joining, unknown member", 0, func(r *kmsg.TxnOffsetCommitRequest) { r.MemberID, r.Generation = "nobody", 1 })
	x.commitOffsets("joining, newer epoch", 3, nil)
	x.describe("joined")
	x.end("commit, newer epoch", 3, true)
	x.end("commit with an epoch", 0, true)
	x.settled("CompleteCommit")
	x.end("commit with an epoch again", 0, true)
	x.end("abort after that", 0, false)
	x.end("commit of nothing", 1, true)
	x.describe("of the next epoch")

	x.produce("late, of the epoch before", 0, 0, 2, "d")
	x.produce("in the midst of an epoch", 0, 1, 1, "f")
	x.produce("of the next epoch", 0, 1, 0, "e")
	x.end("late, of the epoch before", 0, true)
	x.end("abort with an epoch", 1, false)
	x.settled("CompleteAbort")
	x.end("abort with an epoch again", 1, false)
	x.end("commit after that", 1, true)
	x.end("abort of nothing with an epoch", 2, false)
	x.settled("CompleteAbort")
	x.describe("of the epoch after that")
	x.seen("epochs")

	x.produce("of one that will be fenced, with an epoch", 0, 3, 0, "g")
	x.initialise("while one is open", nil)
	x.settled("CompleteAbort")
	x.describe("after the fence")
	x.end("commit after the fence", 3, true)
	x.end("abort after the fence", 3, false)
	x.initialise("after the fence", nil)
	x.settled("Empty")
	x.produce("fenced, with an epoch", 0, 3, 1, "h")
	x.end("fenced, with an epoch", 3, true)
	x.describe("after all")
	x.seen("after all")
}
