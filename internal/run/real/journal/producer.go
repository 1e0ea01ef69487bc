package journal

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Record is a record of the workload, as it describes itself. Key -1 is none.
type Record struct {
	ID        lin.BatchID
	Intended  time.Duration // when it was due
	Partition lin.Partition
	lin.Keyed
}

// RecordID names a producer's nth record. Producers count from 0, as in the history, and records from 1.
func RecordID(producer int, n int64) lin.BatchID { return lin.NewBatchID(uint32(producer), uint64(n)) }

// ProducerOf is the number of the producer that has sent a record.
func ProducerOf(id lin.BatchID) int32 { return int32(id.Producer()) }

// Sent records that a record is about to be sent.
func (j *Journal) Sent(r *Record, acksAll bool) {
	j.write(&entry{Kind: sent, Record: *r, AcksAll: acksAll})
}

// Acked records an acknowledgement, with its offset or -1.
func (j *Journal) Acked(r *Record, offset int64, acksAll bool) {
	j.write(&entry{Kind: acked, Record: *r, Offset: offset, AcksAll: acksAll})
}

// Failed records that a client gave a record up.
func (j *Journal) Failed(r *Record, f history.Failure) {
	j.write(&entry{Kind: failed, Record: *r, Text: f.Reason, Definite: f.Definite, Late: f.Late, Permanent: f.Permanent})
}

// Orphaned records that a record's producer was killed before it knew the outcome.
func (j *Journal) Orphaned(r *Record) { j.write(&entry{Kind: orphaned, Record: *r}) }

func (r *Record) due() []history.Due {
	return []history.Due{{At: history.Origin.Add(r.Intended), Count: 1}}
}

// batch is a record as the history sees it: real clients do not show their batches.
func (r *Record) batch() *history.Batch {
	return &history.Batch{Producer: ProducerOf(r.ID), Partition: r.Partition, ID: r.ID, Count: 1, ProducerID: -1, Due: r.due()}
}

func (r *replay) feedSent(e *entry) {
	b := e.Record.batch()
	b.AcksAll = e.AcksAll
	b.Keys = []lin.Keyed{e.Record.Keyed}
	r.sentAt[b.ID] = r.Event()
	r.Queued(b.Partition, b.Due[0].At)
	r.Sent(b)
}

func (r *replay) feedAcked(e *entry) {
	b := e.Record.batch()
	if int(b.Producer) < len(r.Producers) {
		b.Bytes = r.recordBytes(b.Producer)
	}
	ack := history.Ack{Reported: e.Offset, Base: e.Offset}
	if e.Offset >= 0 {
		ack.Overruled = r.place(e)
	}
	r.Acked(b, ack)
}

// recordBytes is the message_size of a producer.
func (r *replay) recordBytes(producer int32) int {
	all := r.Plan.Workload.Producers
	return int(all[slices.IndexFunc(all, func(p spec.Producer) bool { return p.Name == r.Producers[producer].Name })].MessageSize)
}
