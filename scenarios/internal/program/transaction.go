package program

import (
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// transactions follows the program's transactions on the wire.
type transactions struct {
	states []transactionState // by number; 0 stands for no transaction
	active map[producer]*transaction
	latest map[int64]*transaction // by producer id
}

// producer includes the process, because a fenced process goes on using the id of its successor.
type producer struct {
	process *Process
	id      int64
}

type transaction struct {
	number  uint32
	owner   *Process
	epoch   int16
	offsets map[*group]offsets
}

type transactionState uint8

const (
	transactionCommitted transactionState = iota // also that of a record outside any transaction
	transactionOpen
	transactionCommitting // the program has asked, and no response has said what happened
	transactionAborting
	transactionAborted
)

func newTransactions() transactions {
	return transactions{states: make([]transactionState, 1), active: map[producer]*transaction{}, latest: map[int64]*transaction{}}
}

// current returns the transaction that a producer's write belongs to, and begins one if there is none.
func (ts *transactions) current(by *Process, id int64, epoch int16) *transaction {
	t := ts.active[producer{by, id}]
	if t == nil || t.epoch != epoch || ts.states[t.number] != transactionOpen {
		t = &transaction{number: uint32(len(ts.states)), owner: by, epoch: epoch, offsets: map[*group]offsets{}}
		ts.states = append(ts.states, transactionOpen)
		ts.active[producer{by, id}] = t
		if latest := ts.latest[id]; latest == nil || latest.epoch <= epoch {
			ts.latest[id] = t
		}
	}
	return t
}

func (ts *transactions) requestEnd(by *Process, req *kmsg.EndTxnRequest) (m Moment) {
	t := ts.active[producer{by, req.ProducerID}]
	switch {
	case t == nil:
	case req.Commit:
		ts.states[t.number], m.Kind = transactionCommitting, BeforeCommit
	case ts.states[t.number] == transactionOpen:
		ts.states[t.number] = transactionAborting
	}
	return m
}

func (c *Checker) ended(k *call, resp *kmsg.EndTxnResponse, at time.Time) (m Moment) {
	req, ts := k.request.(*kmsg.EndTxnRequest), &c.transactions
	by := producer{k.client.process, req.ProducerID}
	t := ts.active[by]
	if t == nil || resp.ErrorCode != 0 {
		return m
	}
	delete(ts.active, by)
	if !req.Commit {
		ts.states[t.number] = transactionAborted
		return m
	}
	ts.states[t.number] = transactionCommitted
	for g, accepted := range t.offsets {
		c.applyCommit(g, by.process, accepted, at)
	}
	return Moment{Kind: AfterCommit}
}

// initialized aborts what the producer id had open: the coordinator does so before it responds.
func (ts *transactions) initialized(resp *kmsg.InitProducerIDResponse) {
	if resp.ErrorCode != 0 {
		return
	}
	for by, t := range ts.active {
		if by.id != resp.ProducerID {
			continue
		}
		if delete(ts.active, by); ts.states[t.number] != transactionCommitting {
			ts.states[t.number] = transactionAborted
		}
	}
}

func (c *Checker) offsetsOfTxnCommit(req *kmsg.TxnOffsetCommitRequest) offsets {
	out := offsets{}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			out[c.topics.partition(t.Topic, t.TopicID, p.Partition)] = p.Offset
		}
	}
	delete(out, nil)
	return out
}

func (c *Checker) committedInTransaction(k *call, resp *kmsg.TxnOffsetCommitResponse) {
	req := k.request.(*kmsg.TxnOffsetCommitRequest)
	accepted := c.offsetsOfTxnCommit(req)
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode != 0 {
				delete(accepted, c.topics.partition(t.Topic, t.TopicID, p.Partition))
			}
		}
	}
	if len(accepted) == 0 {
		return
	}
	t, g := c.transactions.current(k.client.process, req.ProducerID, req.ProducerEpoch), c.group(req.Group)
	if t.offsets[g] == nil {
		t.offsets[g] = offsets{}
	}
	maps.Copy(t.offsets[g], accepted)
}
