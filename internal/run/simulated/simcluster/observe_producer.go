package simcluster

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/check/history"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/sim/client"
)

// Observer turns what simulated clients report into observations of the history, and adds what only the simulator
// knows about them. It implements client.ConsumerObserver and client.ShareObserver, and with Of client.ProducerObserver.
type Observer struct {
	// OnAck, if set, also receives each acknowledged batch.
	OnAck func(*client.Batch)

	cluster *Cluster
	history *history.History
	// keptAfterKill is, by reader, until when the coordinator keeps a member whose process was killed.
	keptAfterKill []clock.Instant
	leaveArrived  []clock.Instant // by reader: when its last request to leave reached a broker
	refusals      []refusal
	exchanges     []exchanges // by producer, without those of consumers that copy
	// Buffers, valid until the next call:
	due       []history.Due
	keys      []lin.Keyed
	firstKeys [history.NamedKeysMax]int64
	batch     history.Batch
	delivery  history.Delivery
}

func newObserver(c *Cluster) *Observer {
	o := &Observer{
		cluster: c, history: c.History, keptAfterKill: make([]clock.Instant, len(c.Consumers)), exchanges: make([]exchanges, len(c.Producers)),
		leaveArrived: make([]clock.Instant, len(c.Consumers)),
	}
	c.History.KeptUntil = o.keptUntil
	return o
}

// exchanges counts a producer's responses to Produce and its batches' errors, in the current period and the one before.
type exchanges struct {
	responded, periodFrom clock.Instant
	responses, errors     [2]int
	behindDisk            clock.Instant // when a request last timed out at a saturated disk
}

// exchangesPeriod is the length of such a period.
const exchangesPeriod = 10 * time.Second

func (x *exchanges) respond(now clock.Instant) {
	if now.Sub(x.periodFrom) >= exchangesPeriod {
		x.periodFrom, x.responses, x.errors = now, [2]int{0, x.responses[0]}, [2]int{0, x.errors[0]}
	}
	x.responded = now
	x.responses[0]++
}

// Overloaded reports whether most of a stuck producer's last requests succeeded, up to about its last failure, or whether they
// timed out at a saturated disk.
func (o *Observer) Overloaded(producer int32) bool {
	x, p := &o.exchanges[producer], o.history.Producer(producer)
	failed := p.Aborting.FailedAt
	for _, streak := range p.Failing {
		failed = max(failed, streak.FailedAt)
	}
	if failed == 0 || failed.Sub(x.responded) >= exchangesPeriod {
		return false
	}
	return 2*(x.errors[0]+x.errors[1]) < x.responses[0]+x.responses[1] ||
		mark.If(x.behindDisk > 0 && failed.Sub(x.behindDisk) < exchangesPeriod, "timeouts-behind-a-disk")
}

// noteTimeout records whether a batch has timed out at a replica whose disk has been busy for nine tenths of the run.
func (o *Observer) noteTimeout(b *client.Batch) {
	p := o.cluster.Registration(history.At(b.Topic, b.Partition))
	if p == nil || int(b.Producer) >= len(o.exchanges) {
		return
	}
	now := o.history.Now()
	for _, id := range p.ISR {
		if host, known := o.cluster.Broker(id); known && o.cluster.World.Disk(host).Load(now).Busy >= now.Sub(history.Origin)/10*9 {
			o.exchanges[b.Producer].behindDisk = now
		}
	}
}

func (o *Observer) noteError(b *client.Batch) {
	if int(b.Producer) < len(o.exchanges) {
		o.exchanges[b.Producer].errors[0]++
	}
}

func at(p client.TopicPartition) lin.Partition { return history.At(p.Topic, p.Partition) }

func (o *Observer) dueOf(intended []client.Due) []history.Due {
	o.due = o.due[:0]
	for _, d := range intended {
		o.due = append(o.due, history.Due(d))
	}
	return o.due
}

// keysOf is what the compaction checker needs to know of records.
func (o *Observer) keysOf(keys []client.Key, intended []client.Due) []lin.Keyed {
	o.keys = o.keys[:0]
	for _, due := range intended {
		for range due.Count {
			k := client.NoKey // for a payload that misstates its record
			if i := len(o.keys); i < len(keys) {
				k = keys[i]
			}
			o.keys = append(o.keys, lin.Keyed{Key: k.Number(), DueMillis: millisOf(due.At), Tombstone: k.Tombstone()})
		}
	}
	return o.keys
}

func millisOf(t clock.Instant) int64 { return int64(t) / int64(time.Millisecond) }

// batchOf translates a batch. The result is valid until the next call.
func (o *Observer) batchOf(b *client.Batch) *history.Batch {
	out := &o.batch
	*out = history.Batch{}
	out.Producer, out.Partition, out.ID = b.Producer, history.At(b.Topic, b.Partition), lin.BatchID(b.ID)
	out.Count, out.Bytes, out.AcksAll, out.ProducerID, out.Epoch = b.Count, b.Bytes, b.Acks == -1, b.ProducerID, b.Epoch
	out.HeldUpBy, out.HeldUpFor = b.HeldUpBy, b.HeldUpFor
	return out
}

// datedBatchOf is a batch that has its outcome. It adds when the records were due.
func (o *Observer) datedBatchOf(b *client.Batch) *history.Batch {
	if b.Resequenced {
		o.history.Checkers.Log.Current().Resequenced(history.At(b.Topic, b.Partition), lin.BatchID(b.ID), b.Count, o.history.Event())
	}
	if b.Renumbered {
		o.history.Hazards.Renumbered(lin.BatchID(b.ID))
	}
	out := o.batchOf(b)
	out.Due, out.Retried, out.FirstKeys = o.dueOf(b.Intended), b.Attempts > 1, o.firstKeys[:0]
	for _, key := range b.Keys[:min(len(b.Keys), len(o.firstKeys))] {
		if key.Number() >= 0 {
			out.FirstKeys = append(out.FirstKeys, key.Number())
		}
	}
	return out
}

// Began implements client.ProducerObserver.
func (o *Observer) Began(p client.TopicPartition, due clock.Instant) { o.history.Queued(at(p), due) }

// Invoked implements client.ProducerObserver.
func (o *Observer) Invoked(b *client.Batch) {
	batch := o.batchOf(b)
	o.prepareSent(b, batch)
	o.history.Sent(batch)
	if len(b.Origins) == 0 || !b.Transactional {
		return
	}
	copies := make([]lin.Copy, len(b.Origins))
	for i, from := range b.Origins {
		copies[i] = lin.Copy{From: history.At(from.Topic, from.Partition), Offset: from.Offset, Count: from.Count}
	}
	o.history.Checkers.Copies.Sent(o.history.GroupOf(b.Producer-int32(len(o.cluster.Producers))).Number, batch.ID, copies)
}

func (o *Observer) prepareSent(b *client.Batch, batch *history.Batch) {
	if o.history.Topics[b.Topic].Compacted {
		batch.Keys = o.keysOf(b.Keys, b.Intended)
	}
	if b.Transactional {
		batch.ProducerID = -1 // its grants come with its transactions
	}
}

// Acked implements client.ProducerObserver.
func (o *Observer) Acked(b *client.Batch, base int64) {
	batch := o.datedBatchOf(b)
	ack := o.ackOf(b, batch, base)
	o.history.Acked(batch, ack)
	if o.OnAck != nil {
		o.OnAck(b)
	}
	if tracked := o.cluster.Tracked; tracked != nil {
		tracked.Acked(batch, ack)
	}
}

// ackOf adds what the simulator knows about an acknowledgement, and shows it to the predictor and the invariants.
func (o *Observer) ackOf(b *client.Batch, batch *history.Batch, base int64) history.Ack {
	c, ack := o.cluster, history.Ack{Reported: base, Base: base}
	if base < 0 && batch.AcksAll {
		ack.Base = c.offsetOf(b)
	}
	seen := seenAttempt{base: func() int64 { return o.history.Checkers.Log.Current().SeenAt(batch.ID) }, acksAll: batch.AcksAll}
	ack.Overruled = ack.Base >= 0 && !c.predictor.ackedBy(b, ack.Base, c.predictor.epochOf(b), seen)
	if ack.Overruled && batch.AcksAll {
		o.observeCommitted(batch.Partition, c.predictor.epochOf(b), ack.Base+int64(b.Count))
	}
	isReissued := o.history.Reissued(history.Grant{ID: b.ProducerID, Epoch: b.Epoch})
	if isReissued && o.history.Checkers.Log.Current().FilledBefore(batch.ID, ack.Base) {
		mark.Hit("unaccounted-after-a-reused-epoch")
		ack.Overruled = true // the leader took it for a repeat of an older batch, and has not stored it
	}
	if b.SharesSequence { // the offset may be another batch's, so only a read can tell where this batch is, if it is stored at all
		ack.Reported = -1
		o.history.SharesSequences = true
	}
	c.Invariants.Acked(c.InvariantName(batch.Partition), ack.Base, b.Count, batch.AcksAll, b.Now)
	return ack
}

// Failed implements client.ProducerObserver.
func (o *Observer) Failed(b *client.Batch, code int16, reason string, definite bool) {
	invalid := code == kerr.InvalidTimestamp.Code || code == kerr.MessageTooLarge.Code || code == kerr.InvalidRecord.Code
	switch isRefused := code != 0 && code != kerr.RequestTimedOut.Code && b.Attempts > 0; {
	case isRefused && invalid && int(b.Producer) < len(o.exchanges):
		mark.Hit("overloaded-beside-a-wrong-clock")
		o.exchanges[b.Producer].responses[0]-- // it says nothing about the producer's other partitions
	case isRefused:
		o.noteError(b)
	}
	premature := code == kerr.ConcurrentTransactions.Code
	o.history.Failed(o.datedBatchOf(b), history.Failure{
		Reason: reason, Definite: definite, Late: b.ProducerID < 0, Premature: premature,
		Permanent: !premature && !kerr.IsRetriable(kerr.ErrorForCode(code)),
		Invalid:   invalid,
	})
}

// Split implements client.ProducerObserver.
func (o *Observer) Split(b *client.Batch, definite bool) {
	o.history.Split(o.batchOf(b), history.Failure{Definite: definite, Late: b.ProducerID < 0})
}

// producerObserver is the Observer of one producer. Records that were never in a batch do not name theirs.
type producerObserver struct {
	*Observer
	number int32
}

// Of is the observer for the producer with a number.
func (o *Observer) Of(producer int32) client.ProducerObserver { return producerObserver{o, producer} }

// Dropped implements client.ProducerObserver.
func (o producerObserver) Dropped(p client.TopicPartition, due []client.Due, reason string) {
	o.history.Dropped(&history.Batch{Producer: o.number, Partition: at(p), Due: o.dueOf(due)}, reason)
}

// Retried implements client.ProducerObserver.
func (o *Observer) Retried(b *client.Batch, code int16) {
	if code == kerr.OutOfOrderSequenceNumber.Code && o.cluster.predictor.missesBatchOf(b) {
		o.history.Hazards.RejectedAfterLoss(lin.BatchID(b.ID))
	}
	if code == kerr.RequestTimedOut.Code {
		o.noteTimeout(b)
	}
	o.noteError(b)
	o.history.Counts.Retries++
}

// Produced implements client.ProducerObserver.
func (o *Observer) Produced(e client.Exchange) {
	if int(e.Client) < len(o.history.Producers) { // otherwise it belongs to a consumer that copies
		o.exchanges[e.Client].respond(e.Now)
		o.history.Exchanged(o.history.Producers[e.Client], e.Bytes, e.Throttled)
	}
}

// Transaction implements client.ProducerObserver.
func (o *Observer) Transaction(t *client.Transaction) {
	x := history.Transaction{Producer: t.Producer, First: lin.BatchID(t.FirstBatch), Overdue: t.Overdue, Failed: t.Failed}
	if t.EndAbandoned {
		o.history.Hazards.EndAbandoned(x.First.Producer())
	}
	switch tracked := o.cluster.Tracked; {
	case tracked == nil || t.Stage == client.TransactionGivenUp:
	case t.Stage == client.TransactionBegun:
		tracked.TransactionBegun(t.Producer)
	default:
		tracked.TransactionEnding(t.Producer, t.Commit)
	}
	switch t.Stage {
	case client.TransactionBegun:
		if t.Granted {
			o.history.EpochGranted(t.Producer, history.Grant{ID: t.ProducerID, Epoch: t.Epoch})
		}
		o.history.TransactionBegun(x)
	case client.TransactionEnding:
		o.history.TransactionEnding(x, t.Commit)
	case client.TransactionEnded:
		o.history.TransactionEnded(x, t.Commit)
	case client.TransactionGivenUp:
		o.history.TransactionGivenUp(x)
	}
}
