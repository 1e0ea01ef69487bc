// Package historytest writes a history by script, without a cluster, for tests of the code that reads one.
package historytest

import (
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/crosscluster"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// base has one producer, one group and two partitions.
const base = `
name: scripted
duration: 10m
cluster: { zones: 3, controllers: 1, brokers: { count: 3, config: { min.insync.replicas: 2 } } }
topics: { orders: { partitions: 2, replication.factor: 3 } }
workload:
  producers: [{ name: shop, topic: orders, rate: 1/s, message_size: 100B }]
  consumers: [{ name: reader, group: readers, topic: orders, config: { auto.offset.reset: earliest } }]
checks: { porcupine: 0% }
`

// Script is a history with a clock that the test moves.
type Script struct {
	*history.History
	// Tracked is nil unless the cluster is one of several.
	Tracked *crosscluster.Cluster
	time    *scriptClock
	batches uint64
	logs    [2][]lin.BatchID // by partition and offset; each batch has one record
}

type scriptClock struct {
	now   clock.Instant
	event uint64
}

func (c *scriptClock) Now() clock.Instant { return c.now }

func (c *scriptClock) Event() uint64 {
	c.event++
	return c.event
}

// New returns the empty history of the base scenario with some changes, written as for --set.
func New(tb testing.TB, changes ...string) *Script {
	tb.Helper()
	s := &Script{time: &scriptClock{now: history.Origin}}
	s.History = history.New(history.Config{Plan: compile(tb, base, changes).Only(), Clock: s.time})
	return s
}

func compile(tb testing.TB, base string, changes []string) *plan.Plan {
	tb.Helper()
	var settings []yamltree.Setting
	for _, change := range changes {
		path, value, _ := strings.Cut(change, "=")
		settings = append(settings, yamltree.Setting{Path: path, Value: value})
	}
	text, err := spec.Apply([]byte(base), "scripted.yaml", settings)
	if err != nil {
		tb.Fatal(err)
	}
	scenario, err := spec.Load(text, "scripted.yaml")
	if err != nil {
		tb.Fatal(err)
	}
	return plan.Compile(scenario)
}

// Instant is a time of the scenario, in seconds.
func Instant(seconds float64) clock.Instant {
	return history.Origin.Add(time.Duration(seconds * float64(time.Second)))
}

// At moves the clock to a time of the scenario, in seconds.
func (s *Script) At(seconds float64) *Script {
	s.time.now = Instant(seconds)
	return s
}

// Fault records that the first event of the timeline was active in a time.
func (s *Script) Fault(from, to float64) {
	s.Faults.Begin(&s.Plan.Timeline[0], Instant(from)).To = Instant(to)
}

// Send sends one record that was due at a time.
func (s *Script) Send(partition int32, due float64) *history.Batch {
	b := s.newBatch(partition, due)
	s.Queued(b.Partition, b.Due[0].At)
	s.Sent(b)
	return b
}

func (s *Script) newBatch(partition int32, due float64) *history.Batch {
	s.batches++
	b := &history.Batch{
		Partition: history.At(0, partition), ID: lin.NewBatchID(0, s.batches), Count: 1, Bytes: 100, AcksAll: true, ProducerID: -1,
		Due: []history.Due{{At: Instant(due), Count: 1}},
	}
	b.Keys = keyOf(b.ID)
	return b
}

// keyOf gives each record a key of its own.
func keyOf(id lin.BatchID) []lin.Keyed { return []lin.Keyed{{Key: int64(id)}} }

// Ack appends a record to its log, and acknowledges it.
func (s *Script) Ack(b *history.Batch) {
	ack := s.appendToLog(b)
	s.Acked(b, ack)
	if s.Tracked != nil {
		s.Tracked.Acked(b, ack)
	}
}

func (s *Script) appendToLog(b *history.Batch) history.Ack {
	log := &s.logs[b.Partition.Index]
	offset := int64(len(*log))
	*log = append(*log, b.ID)
	return history.Ack{Reported: offset, Base: offset}
}

// Write sends a record now, which is acknowledged at once.
func (s *Script) Write(partition int32) { s.Ack(s.Send(partition, history.Seconds(s.Now()))) }

// Fail gives up a record that was due at a time.
func (s *Script) Fail(partition int32, due float64) {
	s.Failed(s.Send(partition, due), history.Failure{Reason: "expired", Definite: true})
}

// Read delivers a partition's records from an offset on to the group.
func (s *Script) Read(partition int32, from int64) { s.read(0, partition, from, history.FromCommit) }

// ReadAfterReset is Read from an offset that auto.offset.reset has chosen.
func (s *Script) ReadAfterReset(partition int32, from int64) {
	s.read(0, partition, from, history.FromReset)
}

func (s *Script) read(reader, partition int32, from int64, why history.PositionReason) {
	at, log := history.At(0, partition), s.logs[partition]
	s.Positioned(reader, at, from, why)
	if s.Tracked != nil {
		s.Tracked.Positioned(reader, at, from, why == history.FromCommit)
	}
	s.HighWatermark(reader, at, int64(len(log)), -1)
	for offset := from; offset < int64(len(log)); offset++ {
		delivery := &history.Delivery{
			Reader: reader, Partition: at, Offset: offset, Count: 1, Batch: log[offset], ProducerID: -1,
			Due: []history.Due{{At: s.Now(), Count: 1}}, Fetched: s.Now(), FinalRead: s.GroupOf(reader) == nil,
			Keys: keyOf(log[offset]),
		}
		if s.Tracked != nil {
			delivery.ReceivedElsewhere = s.Tracked.Delivered(delivery)
		}
		s.Delivered(delivery)
	}
}

// Commit commits the group's offset in a partition.
func (s *Script) Commit(partition int32, offset int64) {
	s.SetCommitted(s.Groups[0].Key(history.At(0, partition)), offset)
}

// Lose drops the last records of a partition, as an election does.
func (s *Script) Lose(partition int32, records int) {
	log := &s.logs[partition]
	*log = (*log)[:len(*log)-records]
	s.Diverged(history.At(0, partition), int64(len(*log)))
}

// ReadBack is the final read of some partitions.
func (s *Script) ReadBack(partitions ...int32) {
	reader := int32(len(s.Readers))
	for _, p := range partitions {
		s.read(reader, p, 0, history.FromCommit)
		s.Checkers.Log.Current().Drained(reader, history.At(0, p), int64(len(s.logs[p])), s.Event())
	}
}
