package load

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/run/real/loadgen"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/wait"
	lin "github.com/windtunnel/windtunnel/linearizability"
	simclient "github.com/windtunnel/windtunnel/sim/client"
)

// Sender makes the records of one producer, and writes their outcomes to the journal. It outlives the producer's clients.
type Sender struct {
	journal    *journal.Journal
	group      *spec.Producer
	number     int // of all producers, from 0
	topic      int32
	partitions int64 // of the topic, as far as the client knows
	grown      int64 // and at the end of the scenario
	sent       int64
	random     *rand.Rand
	keys       loadgen.Keys
	shares     simclient.Shares
	templates  *recordTemplates // nil: the values are payloads
	scheduler  *wait.Scheduler
	pending    wait.Group
}

func (w *Workload) newSender(group *spec.Producer, number int) *Sender {
	topic := w.Plan.Topic(group.Topic)
	return &Sender{
		scheduler: w.tasks, journal: w.Journal, group: group, number: number, random: rand.New(rand.NewPCG(w.Seed, uint64(number+1))),
		topic: w.Topic(topic.Name), partitions: topic.Partitions, grown: w.Plan.PartitionsAtEnd(topic), keys: keysOf(&group.Keys),
		templates: w.newTemplates(group), shares: simclient.NewShares(group.PartitionBounds(), w.Seed+uint64(number)),
	}
}

func keysOf(k *spec.Keys) loadgen.Keys {
	switch k.Distribution {
	case "none":
		return loadgen.NoKeys
	case "sequential":
		return loadgen.SequentialKeys(k.Cardinality)
	case "hot":
		return loadgen.HotKeys(k.Cardinality, int64(k.Share))
	case "zipf":
		return loadgen.ZipfKeys(k.Cardinality, float64(k.Exponent)/100)
	}
	return loadgen.UniformKeys(k.Cardinality)
}

// NewCopySender returns the producer of a consumer with copy_to. It is numbered behind those of the scenario.
func (w *Workload) NewCopySender(c ConsumerSpec) (*Sender, ProducerSpec) {
	number := int(c.Reader.Number())
	for i := range w.Plan.Workload.Producers {
		number += int(w.Plan.Workload.Producers[i].Count)
	}
	as := &spec.Producer{
		Name: c.Group.Name, Topic: c.Group.CopyTo, Keys: w.Plan.CopyKeys(c.Group), Settings: c.Group.CopyProducer(),
	}
	as.Settings.TransactionalID = c.Name
	as.MessageSize = c.Group.CopySize
	return w.newSender(as, number), ProducerSpec{Client: c.Client, Group: as}
}

// NextID is what the next record will be called.
func (s *Sender) NextID() lin.BatchID { return journal.RecordID(s.number, s.sent+1) }

// Outgoing says how to send a record.
type Outgoing struct {
	Client      Producer
	Intended    time.Duration // when it was due
	Transaction *Transaction  // may be nil
	Bytes       int           // of the value of a copy; 0 for a producer's own record
	Then        func()        // is called with the outcome; may be nil
}

// Send makes the next record and hands it to a client.
func (s *Sender) Send(ctx context.Context, o Outgoing) {
	index, key := s.next(o.Client)
	r := &journal.Record{ID: s.NextID(), Intended: o.Intended, Partition: lin.Partition{Topic: s.topic, Index: index}}
	r.Keyed = lin.Keyed{Key: key, DueMillis: o.Intended.Milliseconds(), Tombstone: s.draw(s.group.Tombstones)}
	encoded := s.encode(r, o.Bytes)
	s.sent++
	s.journal.Sent(r, s.group.Settings.Acks == clientconfig.AcksAll)
	s.pending.Add()
	// The records outlive an interruption: their outcome is reported all the same.
	o.Client.Send(context.WithoutCancel(ctx), encoded, func(offset int64, err error) {
		s.recordOutcome(r, offset, err)
		if err != nil && o.Transaction != nil {
			o.Transaction.failed.Store(true)
		}
		if o.Then != nil {
			o.Then()
		}
		s.pending.Done()
	})
}

func (s *Sender) encode(r *journal.Record, bytes int) *kgo.Record {
	if s.templates != nil {
		return s.fill(r)
	}
	return encode(max(int(s.group.MessageSize), bytes, simclient.PayloadHeaderBytes), r)
}

func (s *Sender) recordOutcome(r *journal.Record, offset int64, err error) {
	settings := &s.group.Settings
	switch {
	case errors.Is(err, ErrKilled):
		s.journal.Orphaned(r)
	case err != nil:
		s.journal.Failed(r, history.Failure{
			Reason: err.Error(), Definite: errors.Is(err, ErrNotAppended), Permanent: errors.Is(err, ErrRejected), Late: !settings.EnableIdempotence,
		})
	case settings.Acks == clientconfig.AcksNone:
		s.journal.Acked(r, -1, false)
	default:
		s.journal.Acked(r, offset, settings.Acks == clientconfig.AcksAll)
	}
}

// Wait returns when every record has its outcome.
func (s *Sender) Wait() { s.pending.Wait(s.scheduler) }

// draw returns true with a probability.
func (s *Sender) draw(share spec.PPM) bool { return s.random.Int64N(1_000_000) < int64(share) }

// next chooses the next record's key, -1 for none, and where it goes.
func (s *Sender) next(client Producer) (index int32, key int64) {
	for s.partitions < s.grown {
		if !client.Knows(int32(s.partitions)) {
			break // not added yet, or the client has not heard of it
		}
		s.partitions++
	}
	key = s.keys(s.sent, s.random)
	switch {
	case s.shares.Given():
		index, own := s.shares.Next(simclient.Key(key))
		return index, own.Number()
	case key < 0:
		return s.partitionOf(nil), key
	}
	return s.partitionOf(encodeKey(key)), key
}
