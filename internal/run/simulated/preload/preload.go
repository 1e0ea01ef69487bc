// Package preload puts the history of a scenario's topics on the disks of simulated brokers: Kafka's
// files, with segments whose bytes are computed when they are read. A broker recovers, serves,
// replicates and deletes them like any others. The closed segments of a tiered topic are also in the object
// store, and beyond its local retention only there. The package never touches a running broker.
package preload

import (
	"math"
	"math/bits"
	"path"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// batchBytes is the usual size of a batch of history: a producer's default batch.size.
const batchBytes = 16 << 10

// remoteBatchBytes, divided by the scale, bounds the batches of a tiered topic. A model's fetch must hold several batches, or the
// store would need much longer for it than at full size.
const remoteBatchBytes = 128 << 10

// Logs is the history of all topics of one run.
type Logs struct {
	topics []*Topic // by the scenario's index; nil without history
	byName map[string]*Topic
	// indexBytes is the distance between two entries of an index.
	indexBytes int64
}

// Topic is the history of one topic. Each of its partitions has the same number of equal batches.
type Topic struct {
	// Records is the number of records in each partition, and the offset of the first one of the run.
	Records int64
	// RecordsPerBatch is the number of records in each batch.
	RecordsPerBatch int64

	name           string
	partitions     int32
	batches        int64
	batchBytes     int64
	segmentBatches int64 // in a full segment
	activeBatches  []int64
	oldest, span   int64 // milliseconds
	encoder        *client.HistoryEncoder
	scratch        []byte
	settings       *config.Topic
}

// Brokers keep their indexes in memory, so large histories get sparser ones.
const (
	indexBytesMin   = 256 << 10
	indexEntriesMax = 1 << 22 // of all replicas together
)

// New lays out the history of a scenario. The newest records have the time end. The seed decides how
// full each partition's active segment is, which is what a broker must scan after a crash.
func New(s *plan.Cluster, seed uint64, end clock.Wall) *Logs {
	l := &Logs{topics: make([]*Topic, len(s.Topics)), byName: map[string]*Topic{}}
	rng, total := sim.Streams(seed).New("history", 0), int64(0)
	for i := range s.Topics {
		of := &s.Topics[i]
		if of.History.Size == 0 {
			continue
		}
		t := newTopic(s, int32(i), end)
		for range t.partitions {
			active := t.batches
			if active > t.segmentBatches {
				active = 1 + int64(rng.Uint64()%uint64(t.segmentBatches))
			}
			t.activeBatches = append(t.activeBatches, active)
		}
		l.topics[i], l.byName[t.name] = t, t
		total += of.LocalHistoryBytes() * of.ReplicationFactor
	}
	l.indexBytes = max(indexBytesMin, total/indexEntriesMax)
	return l
}

func newTopic(s *plan.Cluster, index int32, end clock.Wall) *Topic {
	of := &s.Topics[index]
	h := of.InitialHistory()
	each, segment := int64(h.Size)/of.Partitions, of.HistorySegmentBytes()
	t := &Topic{name: of.Name, partitions: int32(of.Partitions), oldest: int64(end) - h.Age.Milliseconds(), span: h.Age.Milliseconds()}
	t.settings = &of.Settings
	largest := min(batchBytes, each, of.Settings.MaxMessageBytes/2)
	if t.settings.Uploads() {
		largest = min(largest, remoteBatchBytes/max(int64(s.Modelled.Scale), 1))
	}
	t.RecordsPerBatch = max(1, largest/int64(h.MessageSize))
	t.encoder = client.NewHistoryEncoder(client.Topic{Index: index}, int32(t.RecordsPerBatch), int(h.MessageSize))
	t.encoder.Keyed = of.Compacted()
	t.scratch = t.encoder.Encode(nil, client.HistoryBatch{TimestampMillis: t.oldest})
	t.batchBytes = int64(len(t.scratch))
	t.batches = max(1, (each+t.batchBytes/2)/t.batchBytes)
	t.segmentBatches = max(1, segment/t.batchBytes)
	t.Records = t.batches * t.RecordsPerBatch
	return t
}

// Of returns the history of a partition's topic, by the scenario's index; nil if the partition has none.
func (l *Logs) Of(topic, partition int32) *Topic {
	if int(topic) < len(l.topics) && l.topics[topic] != nil && partition < l.topics[topic].partitions {
		return l.topics[topic]
	}
	return nil
}

// Timestamp is the time of the record at an offset, in milliseconds.
func (t *Topic) Timestamp(offset int64) int64 {
	high, low := bits.Mul64(uint64(offset/t.RecordsPerBatch), uint64(t.span))
	since, _ := bits.Div64(high, low, uint64(t.batches))
	return t.oldest + int64(since)
}

// Generator returns the history that a segment with this path begins with, or nil. Any segment has
// one that begins at a batch of history, because a replica that copies a log rolls where it likes.
func (l *Logs) Generator(file string) disk.Generator {
	base, isSegment := log.IsSegment(path.Base(file))
	if !isSegment {
		return nil
	}
	p, _, _ := log.PartitionOf(file)
	t := l.byName[p.Topic]
	if t == nil || p.Index >= t.partitions || base >= t.Records || base%t.RecordsPerBatch != 0 {
		return nil
	}
	return &segment{topic: t, partition: p.Index, first: base / t.RecordsPerBatch}
}

// segment generates a partition's history from one batch on.
type segment struct {
	topic     *Topic
	partition int32
	first     int64
}

// Size implements disk.Generator.
func (s *segment) Size() int64 {
	return min((s.topic.batches-s.first)*s.topic.batchBytes, math.MaxInt32)
}

// LastRecord implements disk.Generator, whose records are batches here.
func (s *segment) LastRecord(size int64) int64 {
	return max(0, size/s.topic.batchBytes-1) * s.topic.batchBytes
}

// Fill implements disk.Generator.
func (s *segment) Fill(b []byte, off int64) {
	t := s.topic
	for number, skip := s.first+off/t.batchBytes, off%t.batchBytes; len(b) > 0; number, skip = number+1, 0 {
		batch := client.HistoryBatch{Partition: s.partition, Number: number, TimestampMillis: t.Timestamp(number * t.RecordsPerBatch)}
		if skip == 0 && int64(len(b)) >= t.batchBytes {
			b = b[len(t.encoder.Encode(b, batch)):]
		} else {
			b = b[copy(b, t.encoder.Encode(t.scratch, batch)[skip:]):]
		}
	}
}
