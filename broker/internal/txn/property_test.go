package txn

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// Goal: whatever producers, time, failing coordinators and lost messages do,
//   - a transaction has one outcome, the one that its producer was told, and all that it was
//     told to belong to it does;
//   - all partitions get the marker of that outcome, and none is left open;
//   - nobody stays in a prepared state for ever, and every request is answered;
//   - what a coordinator knows when all is quiet is what its successor reads.
//
// Method: producers that follow the protocol, also when others have taken their id over, and
// partitions that ask the coordinator before they take a batch and tell markers apart as
// Kafka's do. A transaction is known by the time of its beginning, since every step takes
// a millisecond. Half of the runs are of transaction.version 2, in which each transaction has
// its own epoch and a partition that has once been told need not ask again.
func TestRandomTransactions(t *testing.T) {
	for range testtier.Pick(t, 1, 10) { // one check is a hundred runs
		rapid.Check(t, func(rt *rapid.T) {
			r := newRun(rt)
			for range rapid.IntRange(20, 200).Draw(rt, "steps") {
				r.step()
			}
			r.quiet()
			r.judge()
		})
	}
}

type run struct {
	*world
	t         *rapid.T
	raising   bool // transaction.version 2
	producers []*producer
	waiting   map[conn.RequestID]*producer
	data      map[place]*written
	closed    []closing
	told      []promise
	stale     []caller.Call  // of coordinators that are gone
	unwilling topicPartition // takes no markers for now
}

// producer is one session of a transactional id.
type producer struct {
	id     string
	has    *identity // nil before InitProducerId
	had    *identity // what it names there after an error (KIP-360)
	busy   bool
	adding topicPartition
	open   []topicPartition // what it knows to be in its transaction
	began  int64            // of the transaction, as the coordinator has it
	ending *bool            // it has decided, and asks until it is told that so it is
	older  bool             // with an EndTxn of before transaction.version 2, however partitions have joined
}

type place struct {
	at         topicPartition
	producerID int64
}

// written is what a partition knows of a producer.
type written struct {
	epoch            int16
	coordinatorEpoch int32
	open             int64 // beginning of the transaction with records here; 0 if there is none
}

// closing is a transaction that a marker has ended in a partition.
type closing struct {
	producerID int64
	began      int64
	commit     bool
	at         topicPartition
}

// promise is an outcome that a producer was told.
type promise struct {
	producerID int64
	began      int64
	commit     bool
	partitions []topicPartition
}

func newRun(t *rapid.T) *run {
	r := &run{world: newWorld(), t: t, waiting: make(map[conn.RequestID]*producer), data: make(map[place]*written)}
	r.Answered, r.marked = r.answer, r.mark
	r.world.told = func(int32) {}
	r.blockLen, r.raising = 3, rapid.Bool().Draw(t, "raising")
	for _, id := range []string{"a", "a", "b"} {
		r.producers = append(r.producers, &producer{id: id})
	}
	return r
}

func (r *run) step() {
	r.Advance(time.Millisecond)
	switch op := rapid.IntRange(0, 45).Draw(r.t, "op"); op {
	case 0:
		r.Advance(rapid.SampledFrom([]time.Duration{100 * time.Millisecond, 10 * time.Second, 70 * time.Second}).Draw(r.t, "time"))
	case 1:
		r.Log.Hold = true
	case 2, 3, 4:
		r.Release()
	case 5:
		r.Log.Refuse = rapid.SampledFrom([]int16{6, 10, 19}).Draw(r.t, "refuse")
	case 6, 7:
		r.Log.Refuse = 0
	case 8:
		r.stale = append(r.stale, r.calls...)
		r.failover(rapid.Bool().Draw(r.t, "lose"))
		for _, p := range r.waiting { //lint:maporder all are treated alike
			p.busy = false // it waited for a producer id, and its connection is gone
		}
		clear(r.waiting)
	case 9:
		r.Log.Doubt()
		r.Settle()
	case 10, 11:
		r.silent = true
	case 12, 13:
		r.silent = false
		r.Settle()
	case 14:
		r.answerNext(caller.Disconnected, rapid.Bool().Draw(r.t, "served"))
		r.Settle()
	case 15:
		r.apply(image(rapid.Int32Range(-1, 3).Draw(r.t, "leader"), "orders", "users"))
	case 16:
		if len(r.stale) > 0 {
			call := r.stale[0]
			r.stale = r.stale[1:]
			r.serve(&call)
		}
	case 17, 18:
		r.unwilling = topicPartition{"orders", rapid.Int32Range(0, 5).Draw(r.t, "unwilling")}
	default:
		r.act(rapid.SampledFrom(r.producers).Draw(r.t, "producer"))
	}
}

// act lets a producer do what comes next.
func (r *run) act(p *producer) {
	at := topicPartition{rapid.SampledFrom([]string{"orders", "users"}).Draw(r.t, "topic"), rapid.Int32Range(0, 1).Draw(r.t, "partition")}
	whim := rapid.IntRange(0, 9).Draw(r.t, "whim")
	switch {
	case p.has != nil && whim > 7:
		r.produce(p, at) // also what is not in its transaction, or comes late
	case p.busy:
	case p.has == nil:
		req := kmsg.NewPtrInitProducerIDRequest()
		req.Version, req.TransactionalID, req.TransactionTimeoutMillis = 5, &p.id, 60_000
		if p.had != nil {
			req.ProducerID, req.ProducerEpoch = p.had.id, p.had.epoch
		}
		r.ask(p, req)
	case p.ending != nil, len(p.open) > 0 && whim > 4, r.raising && whim == 7:
		if p.ending == nil {
			commit := whim < 7
			p.ending, p.older = &commit, !r.raising || whim == 5
		}
		req := kmsg.NewPtrEndTxnRequest()
		version := int16(endRaisesVersion)
		if p.older {
			version--
		}
		req.Version, req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Commit = version, p.id, p.has.id, p.has.epoch, *p.ending
		r.ask(p, req)
	case whim == 0:
		had := p.has
		if rapid.Bool().Draw(r.t, "restarts") {
			had = nil
		}
		*p = producer{id: p.id, had: had}
	default:
		p.adding = at
		r.ask(p, r.joining(p, at, false))
	}
}

func (r *run) joining(p *producer, at topicPartition, verify bool) *kmsg.AddPartitionsToTxnRequest {
	req := kmsg.NewPtrAddPartitionsToTxnRequest()
	if !verify && !r.raising {
		req.Version, req.TransactionalID, req.ProducerID, req.ProducerEpoch = addBatchVersion-1, p.id, p.has.id, p.has.epoch
		req.Topics = append(req.Topics, kmsg.AddPartitionsToTxnRequestTopic{Topic: at.topic, Partitions: []int32{at.partition}})
		return req
	}
	req.Version = 5
	t := kmsg.NewAddPartitionsToTxnRequestTransaction()
	t.TransactionalID, t.ProducerID, t.ProducerEpoch, t.VerifyOnly = p.id, p.has.id, p.has.epoch, verify
	t.Topics = append(t.Topics, kmsg.AddPartitionsToTxnRequestTransactionTopic{Topic: at.topic, Partitions: []int32{at.partition}})
	req.Transactions = append(req.Transactions, t)
	return req
}

func (r *run) ask(p *producer, req kmsg.Request) {
	p.busy = true
	r.waiting[r.LastID+1] = p
	r.send(req)
}

// produce is a batch that comes to a partition, whose leader asks the coordinator about it.
func (r *run) produce(p *producer, at topicPartition) {
	w := r.written(place{at, p.has.id})
	if p.has.epoch < w.epoch {
		return
	}
	// What comes behind a marker of the older kind has to ask again: its epoch does not tell.
	if r.raising && !p.older && slices.Contains(p.open, at) {
		r.append(p, w, at, p.began)
		return
	}
	belongs := false
	r.Answered = func(_ conn.RequestID, _ kmsg.Request, resp kmsg.Response) {
		belongs = resp.(*kmsg.AddPartitionsToTxnResponse).Transactions[0].Topics[0].Partitions[0].ErrorCode == errcode.None
	}
	req := r.joining(p, at, true)
	r.m.AddPartitionsToTxn(r.Context(), r.Request("", req))
	r.Answered = r.answer
	if !belongs {
		return
	}
	t, _ := r.m.lookUp(p.id)
	r.append(p, w, at, t.started)
}

func (r *run) append(p *producer, w *written, at topicPartition, began int64) {
	if w.open != 0 && w.open != began {
		r.t.Fatalf("%s-%d has the transaction of %q from %d open while that of %d begins", at.topic, at.partition, p.id, w.open, began)
	}
	w.epoch, w.open = p.has.epoch, began
}

func (r *run) written(at place) *written {
	if r.data[at] == nil {
		r.data[at] = &written{}
	}
	return r.data[at]
}

// mark is a partition that gets a marker.
func (r *run) mark(at topicPartition, m *kmsg.WriteTxnMarkersRequestMarker) int16 {
	w := r.written(place{at, m.ProducerID})
	switch {
	case at == r.unwilling:
		return errcode.NotEnoughReplicas
	case m.ProducerEpoch < w.epoch, m.TransactionVersion >= 2 && m.ProducerEpoch == w.epoch && w.open != 0:
		return errcode.InvalidProducerEpoch
	case m.CoordinatorEpoch < w.coordinatorEpoch:
		return errcode.TransactionCoordinatorFenced
	}
	if w.open != 0 {
		r.closed = append(r.closed, closing{m.ProducerID, w.open, m.Committed, at})
	}
	*w = written{epoch: m.ProducerEpoch, coordinatorEpoch: m.CoordinatorEpoch}
	return errcode.None
}

func (r *run) answer(id conn.RequestID, _ kmsg.Request, resp kmsg.Response) {
	p := r.waiting[id]
	delete(r.waiting, id)
	p.busy = false
	code := errcode.None
	switch resp := resp.(type) {
	case *kmsg.InitProducerIDResponse:
		if code = resp.ErrorCode; code == errcode.None {
			p.has, p.had = &identity{resp.ProducerID, resp.ProducerEpoch}, nil
		}
	case *kmsg.AddPartitionsToTxnResponse:
		if r.raising {
			code = resp.Transactions[0].Topics[0].Partitions[0].ErrorCode
		} else {
			code = resp.Topics[0].Partitions[0].ErrorCode
		}
		if code == errcode.None {
			t, _ := r.m.lookUp(p.id)
			if len(p.open) > 0 && t.started != p.began {
				r.t.Fatalf("%q adds to the transaction that began at %d, and has one from %d", p.id, t.started, p.began)
			}
			p.open, p.began = append(p.open, p.adding), t.started
		}
	case *kmsg.EndTxnResponse:
		if code = resp.ErrorCode; code == errcode.None {
			if len(p.open) > 0 {
				r.told = append(r.told, promise{p.has.id, p.began, *p.ending, p.open})
			}
			if p.ending, p.open = nil, nil; resp.Version >= endRaisesVersion {
				p.has = &identity{resp.ProducerID, resp.ProducerEpoch}
			}
		}
	}
	switch code {
	case errcode.None, errcode.ConcurrentTransactions, errcode.CoordinatorNotAvailable, errcode.NotCoordinator, errcode.CoordinatorLoadInProgress, errcode.UnknownServerError:
	case errcode.ProducerFenced, errcode.InvalidProducerIDMapping:
		*p = producer{id: p.id}
	case errcode.InvalidTxnState:
		if !r.raising || p.ending == nil || !*p.ending {
			r.t.Fatalf("%q may not end its transaction", p.id)
		}
		*p = producer{id: p.id} // its time was up, or somebody else has come: it cannot commit
	default:
		r.t.Fatalf("%q is told %d by %T", p.id, code, resp)
	}
}

// quiet heals everything and waits until all time-outs have passed.
func (r *run) quiet() {
	r.silent, r.unwilling = false, topicPartition{}
	r.Heal()
	r.apply(image(1, "orders", "users"))
	r.Advance(5 * time.Minute)
	if len(r.waiting) > 0 {
		r.t.Fatalf("%d requests are never answered", len(r.waiting))
	}
	before := r.m.Transactions()
	for _, v := range before {
		if !v.State.idle() {
			r.t.Fatalf("%q stays in %s", v.ID, v.State)
		}
	}
	r.failover(false)
	if d := cmp.Diff(before, r.m.Transactions()); d != "" {
		r.t.Fatalf("the successor knows other transactions: %s", d)
	}
}

// judge compares what partitions and producers have seen with the log.
func (r *run) judge() {
	type key struct {
		producerID, began int64
	}
	outcomes := make(map[key]status)
	err := r.Log.Records(func(_ int64, rec *record.Record) {
		s, err := statusOf(rec.Value)
		if err != nil {
			r.t.Fatal(err)
		}
		if !s.state.prepared() {
			return
		}
		k := key{s.producerID, s.started}
		if before, twice := outcomes[k]; twice {
			r.t.Fatalf("the transaction of %d from %d has two outcomes: %s and %s", k.producerID, k.began, before.state, s.state)
		}
		outcomes[k] = s
	})
	if err != nil {
		r.t.Fatal(err)
	}
	for at, w := range r.data { //lint:maporder any one is a failure
		if w.open != 0 {
			r.t.Fatalf("%v has the transaction from %d open for ever", at, w.open)
		}
	}
	for _, c := range r.closed {
		if s := outcomes[key{c.producerID, c.began}]; s.state != prepares(c.commit) || !slices.Contains(s.partitions, c.at) {
			r.t.Fatalf("%+v, but the log says %+v", c, s)
		}
	}
	for _, p := range r.told {
		s := outcomes[key{p.producerID, p.began}]
		if s.state != prepares(p.commit) {
			r.t.Fatalf("a producer was told %+v, but the log says %+v", p, s)
		}
		for _, at := range p.partitions {
			if !s.contains(at) {
				r.t.Fatalf("a producer was told that %v belongs to %+v", at, s)
			}
		}
	}
}
