package history

import (
	"time"

	"github.com/windtunnel/windtunnel/clock"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Due is a run of consecutive records that were due at the same instant.
type Due struct {
	At    clock.Instant
	Count int32
}

// Batch is a producer's batch. Its life is Queued, Sent, and then one of Acked, Failed, Split and Orphaned; one
// that is never sent is Dropped. The History keeps no reference to it.
type Batch struct {
	Producer  int32 // its number; those of consumers that copy follow the scenario's producers
	Partition lin.Partition
	ID        lin.BatchID
	Count     int32
	Bytes     int
	AcksAll   bool
	// ProducerID and Epoch are set for an idempotent producer without transactions; otherwise ProducerID is -1.
	ProducerID int64
	Epoch      int16
	Due        []Due       // of its records, in their order
	Keys       []lin.Keyed // of its records, for Sent to a compacted topic
	// FirstKeys has the keys of its first records, and Retried is set if it was sent more than once. Both come with its outcome.
	FirstKeys []int64
	Retried   bool
	// HeldUpBy is the error or time-out that delayed the last attempt longest, and HeldUpFor by how much.
	HeldUpBy  string
	HeldUpFor time.Duration
}

// Queued records that a producer has begun a batch, whose first record was due at an instant.
func (h *History) Queued(p lin.Partition, due clock.Instant) {
	part := h.Partition(p)
	part.due(due)
	part.pending++
}

// Sent records the first attempt to send a batch.
func (h *History) Sent(b *Batch) {
	h.Checkers.Log.Invoke(b.Partition, b.ID, b.Count, b.AcksAll, h.Event())
	if h.Topics[b.Partition.Topic].Compacted {
		h.Checkers.Log.Current().SentKeys(b.ID, b.Keys)
	}
	h.Counts.Offered += int64(b.Count)
	h.Partition(b.Partition).sent.possible += int64(b.Count)
	if b.ProducerID < 0 {
		return
	}
	for int(b.Producer) >= len(h.producerIDs) {
		h.producerIDs = append(h.producerIDs, -1)
	}
	// A producer without a transactional id bumps its epoch by itself (KIP-360).
	if last := &h.producerIDs[b.Producer]; *last != b.ProducerID {
		*last = b.ProducerID
		h.Hazards.Sent(b.ProducerID, b.ID)
		h.Checkers.ProducerIDs.Granted(-1, b.ProducerID, b.Epoch, h.Event(), h.Event())
	}
}

// Ack is what is known about the acknowledgement of a batch.
type Ack struct {
	Reported int64 // the base offset in the response; -1 if it had none
	Base     int64 // the batch's base offset, if it is known in any way; else -1
	// Overruled is set if a deposed leader acknowledged the batch, and the newest leader's log does not have it.
	Overruled bool
}

// Acked records the acknowledgement of a batch.
func (h *History) Acked(b *Batch, ack Ack) {
	p, now := h.Partition(b.Partition), h.Now()
	h.checkAck(p, b, ack)
	h.noteOutcome(b, ack.Base)
	h.Counts.Acked += int64(b.Count)
	h.Counts.AckedBytes += int64(b.Bytes)
	h.Counts.Second.Acked += int64(b.Count)
	h.transactions.acked(b)
	h.noteAcked(b, now)
	oldest := b.Due[0].At
	for _, due := range b.Due {
		d := h.latency(Arrival{Producer: b.Producer, Group: Acknowledgement, Partition: b.Partition, Due: due, At: now})
		in := h.Faults.PhaseOfWait(Span{due.At, now})
		p.noteOffered(in)
		if !h.writesChangelog(b.Producer) { // a flush is a burst, whose latency says nothing about the workload's producers
			h.Produce.record(in, d, due.Count)
		}
		if p.ProduceLatency != nil {
			p.ProduceLatency.RecordWait(in, d, due.Count)
		}
		if int(b.Producer) < len(h.Producers) && h.Producers[b.Producer].Latency != nil {
			h.Producers[b.Producer].Latency.RecordWait(in, d, due.Count)
		}
		oldest = min(oldest, due.At)
	}
	p.due(oldest)
	p.acked(b, now, h.Faults)
	if !ack.Overruled && ack.Base >= 0 {
		h.Appended(b.Partition, ack.Base+int64(b.Count))
	}
}

// writesChangelog reports whether a producer is that of a state store. Their numbers follow those of the consumers that copy.
func (h *History) writesChangelog(producer int32) bool {
	reader := int(producer) - len(h.Producers) - len(h.Readers)
	return reader >= 0 && reader < len(h.Readers) && h.Readers[reader].Consumer.WritesChangelog()
}

func (h *History) checkAck(p *Partition, b *Batch, ack Ack) {
	if ack.Overruled {
		h.Checkers.Log.Current().AckedInVain(b.Partition, b.ID, ack.Base, 0, h.Event())
	} else {
		h.Checkers.Log.Acked(b.Partition, b.ID, ack.Reported, h.Event())
	}
	if h.Topics[b.Partition.Topic].Compacted {
		h.Checkers.Copies.AckedInCompacted(b.ID)
	}
	p.sent.acked += int64(b.Count)
}

// Appended records that a partition holds acknowledged records up to an offset.
func (h *History) Appended(at lin.Partition, end int64) {
	p := h.Partition(at)
	p.AckedEnd = max(p.AckedEnd, end)
	if h.Topics[at.Topic].Deleted > 0 {
		return // no group can read them any more
	}
	for _, g := range h.Topics[at.Topic].groups {
		switch x := g.Partition(at); {
		case !g.Earliest && !g.Presence.Begun(h.Now()) && !x.beginsBehind(p):
			x.skips.to = p.AckedEnd // it will start behind them
		case x.position() < p.AckedEnd:
			h.startWait(g, at)
		}
	}
}

// Failure is why a producer gave a batch up.
type Failure struct {
	Reason   string // as the application sees it
	Definite bool   // no attempt can have been appended
	// Late is set if the batch may still land behind later batches, because its producer is not idempotent.
	Late bool
	// Permanent is set if the broker would refuse the batch whatever the state of the cluster.
	Permanent bool
	// Invalid is set if the reason lies in the records themselves, such as their size or timestamps.
	Invalid bool
	// Premature is set if the retries ran out while the previous transaction was still being completed.
	Premature bool
}

// Failed records that a producer gave a batch up and notified its application.
func (h *History) Failed(b *Batch, f Failure) {
	h.Partition(b.Partition).pending--
	h.produceError(b, f)
	if p := h.Partition(b.Partition); f.Permanent {
		p.Refusals++
	}
	h.Partition(b.Partition).refused = f.Permanent
	if f.Definite {
		h.Counts.Failed += int64(b.Count)
	} else {
		h.Counts.Unknown += int64(b.Count)
	}
	h.giveUp(b, f)
}

// Split records that a batch was too large. The application sees no error: its records are sent in other batches.
func (h *History) Split(b *Batch, f Failure) {
	h.Counts.Offered -= int64(b.Count)
	h.Partition(b.Partition).pending--
	h.giveUp(b, f)
}

func (h *History) giveUp(b *Batch, f Failure) {
	if f.Definite {
		h.Partition(b.Partition).sent.possible -= int64(b.Count)
		h.Checkers.Log.Current().Failed(b.Partition, b.ID, h.Event())
		return
	}
	h.Checkers.Log.Current().Unknown(b.Partition, b.ID, f.Late, h.Event())
	h.noteOutcome(b, -1)
}

// Dropped records that a batch failed before it was sent. Its partition's index is -1 if none had been chosen.
func (h *History) Dropped(b *Batch, reason string) {
	if b.Partition.Index >= 0 {
		h.Partition(b.Partition).pending--
	}
	h.Counts.Dropped += h.produceError(b, Failure{Reason: reason})
}

// produceError counts records whose application sees an error.
func (h *History) produceError(b *Batch, f Failure) (records int64) {
	for _, d := range b.Due {
		records += int64(d.Count)
		in := h.Faults.PhaseOfWait(Span{d.At, h.Now()})
		h.Counts.ProduceErrors[in.Phase] += int64(d.Count)
		if in.IntoFault {
			h.Counts.ErrorsIntoFault += int64(d.Count)
		}
	}
	if b.Partition.Index >= 0 {
		h.StillWaiting(b.Partition, b.Due)
	}
	h.noteFailed(b, f)
	h.Counts.Second.Errors += records
	h.Counts.Errors["produce: "+f.Reason] += records
	return records
}

// StillWaiting records that records have been waited for up to now without an acknowledgement.
func (h *History) StillWaiting(p lin.Partition, due []Due) {
	p.Topic = h.current(p.Topic)
	for _, d := range due {
		h.Partition(p).missed(d.At, h.Now(), h.Faults)
	}
}

// Orphaned records that a batch's producer was killed. A batch that was sent may still be in flight, and land behind
// what the next process sends: only a connection keeps batches in order.
func (h *History) Orphaned(b *Batch, sent bool) {
	if sent {
		h.Counts.Unknown += int64(b.Count)
		h.Checkers.Log.Current().Unknown(b.Partition, b.ID, true, h.Event())
	}
	p := h.Partition(b.Partition)
	p.pending--
	for _, d := range b.Due {
		p.missed(d.At, h.Now(), h.Faults)
	}
}
