package program

import (
	"cmp"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// transactions follows the program's transactions on the wire.
type transactions struct {
	states   []transactionState // by number; 0 stands for no transaction
	facts    []transactionFacts // likewise
	active   map[producer]*transaction
	latest   map[int64]*transaction  // by producer id
	timeouts map[int64]time.Duration // likewise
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
	name    string // its transactional.id, once it has records
	began   uint64 // the checker's sequence at its first records
	offsets map[*group]offsets
}

// transactionFacts is what a record's history needs to know of a transaction that is over.
type transactionFacts struct {
	commitRequested uint64 // the checker's sequence at its first EndTxn request
	hasOffsets      bool
	lacksGeneration bool // its offsets did not say to which generation of the group they belong (KIP-447)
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
	return transactions{states: make([]transactionState, 1), active: map[producer]*transaction{}, latest: map[int64]*transaction{},
		timeouts: map[int64]time.Duration{}, facts: make([]transactionFacts, 1)}
}

// current returns the transaction that a producer's write belongs to, and begins one if there is none.
func (ts *transactions) current(by *Process, id int64, epoch int16) *transaction {
	t := ts.active[producer{by, id}]
	if t == nil || t.epoch != epoch || ts.states[t.number] != transactionOpen {
		t = &transaction{number: uint32(len(ts.states)), owner: by, epoch: epoch, offsets: map[*group]offsets{}}
		ts.states = append(ts.states, transactionOpen)
		ts.facts = append(ts.facts, transactionFacts{})
		ts.active[producer{by, id}] = t
		if latest := ts.latest[id]; latest == nil || latest.epoch <= epoch {
			ts.latest[id] = t
		}
	}
	return t
}

func (ts *transactions) requestEnd(k *call, req *kmsg.EndTxnRequest) (m Moment) {
	t := ts.active[producer{k.client.process, req.ProducerID}]
	switch {
	case t == nil:
	case req.Commit:
		ts.states[t.number], m.Kind = transactionCommitting, BeforeCommit
		facts := &ts.facts[t.number]
		facts.commitRequested = cmp.Or(facts.commitRequested, k.sequence)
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
		c.applyCommit(g, k.commitRequest(t.number), accepted, at)
	}
	return Moment{Kind: AfterCommit}
}

// initialized aborts what the producer id had open: the coordinator does so before it responds.
func (ts *transactions) initialized(req *kmsg.InitProducerIDRequest, resp *kmsg.InitProducerIDResponse) {
	if resp.ErrorCode != 0 {
		return
	}
	if req.TransactionalID != nil {
		ts.timeouts[resp.ProducerID] = time.Duration(req.TransactionTimeoutMillis) * time.Millisecond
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
				c.group(req.Group).noteError(k.client, kmsg.TxnOffsetCommit, p.ErrorCode, k.sentAt)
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
	facts := &c.transactions.facts[t.number]
	facts.hasOffsets = true
	facts.lacksGeneration = req.MemberID == ""
}

func errorOfAddPartitions(resp *kmsg.AddPartitionsToTxnResponse) int16 {
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode != 0 && p.ErrorCode != kerr.OperationNotAttempted.Code {
				return p.ErrorCode
			}
		}
	}
	return resp.ErrorCode
}

// abortDelay is how often a coordinator looks for transactions that have timed out, by default, and a margin.
const abortDelay = 12 * time.Second

// abortedBy is when the coordinator will have aborted the transactions that ended processes have left open.
func (ts *transactions) abortedBy() (at time.Time) {
	for by := range ts.active {
		if by.process.ending != 0 {
			at = later(at, by.process.endedAt.Add(ts.timeouts[by.id]+abortDelay))
		}
	}
	return at
}

// OpenTransactions returns the transactions with records that the clients have begun after a Sequence, and have not asked
// to end. Each has the Sequence of its beginning, by its transactional.id.
func (c *Checker) OpenTransactions(after uint64) map[string]uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	open := map[string]uint64{}
	for _, t := range c.transactions.active {
		if t.began > after && c.transactions.states[t.number] == transactionOpen {
			open[t.name] = t.began
		}
	}
	return open
}
