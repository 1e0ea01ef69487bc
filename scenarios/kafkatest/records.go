package kafkatest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A Record is a record as a consumer receives it.
type Record struct {
	Partition  int32
	Offset     int64
	Timestamp  time.Time
	Key, Value []byte
	Headers    []Header
}

// A Header is a header of a [Record].
type Header struct {
	Key   string
	Value []byte
}

const (
	fetchBytes = 8 << 20
	// fetchTimeout is how long a read waits for one broker before it looks up the leader again.
	fetchTimeout = 5 * time.Second
	fetchBackoff = 100 * time.Millisecond
)

// Records reads a topic back as a read_committed consumer would, ordered by partition and offset. It waits for
// partitions that have no leader, and fails the test after five minutes. Faults of the [Clients] do not affect it.
func (c *Cluster) Records(topic string) []Record {
	c.t.Helper()
	t := c.topic(topic)
	if t == nil {
		c.must(fmt.Errorf("there is no topic %q", topic))
	}
	reader, err := c.newReader()
	c.must(err)
	defer reader.Close()
	var records []Record
	for p := range int32(len(t.Partitions)) {
		r := partitionRead{cluster: c, client: reader, topic: topic, partition: p, end: -1}
		if records, err = r.appendAll(records); err != nil {
			c.must(fmt.Errorf("%s/%d could not be read within %s: %w", topic, p, waitMax, err))
		}
	}
	return records
}

// topic returns the controllers' immutable view of a topic, or nil.
func (c *Cluster) topic(name string) *meta.Topic {
	c.lock()
	defer c.unlock()
	return c.sim.Image().Topic(name)
}

// newReader returns a client that the checker does not observe.
func (c *Cluster) newReader() (*kgo.Client, error) {
	return kgo.NewClient(kgo.SeedBrokers(c.addrs...), kgo.ClientID("kafkatest"), kgo.DisableClientMetrics(),
		kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
			return c.dial(ctx, c.reader, network, addr)
		}))
}

// partitionRead reads one partition, up to the last stable offset that it has when the read begins.
type partitionRead struct {
	cluster     *Cluster
	client      *kgo.Client
	topic       string
	partition   int32
	offset, end int64 // end is -1 until it is known
}

func (r *partitionRead) appendAll(records []Record) ([]Record, error) {
	for deadline := time.Now().Add(waitMax); r.end < 0 || r.offset < r.end; {
		fetched, err := r.fetch()
		if err != nil && time.Now().After(deadline) {
			return nil, err
		}
		if err != nil {
			time.Sleep(fetchBackoff)
		}
		for _, f := range fetched {
			record := Record{Partition: r.partition, Offset: f.Offset, Timestamp: f.Timestamp, Key: f.Key, Value: f.Value}
			for _, h := range f.Headers {
				record.Headers = append(record.Headers, Header(h))
			}
			records = append(records, record)
		}
	}
	return records, nil
}

// fetch returns the next records, and advances past them.
func (r *partitionRead) fetch() ([]*kgo.Record, error) {
	t := r.cluster.topic(r.topic)
	if t == nil || int(r.partition) >= len(t.Partitions) {
		return nil, kerr.UnknownTopicOrPartition
	}
	registration := t.Partitions[r.partition]
	if registration.Leader == meta.NoLeader {
		return nil, kerr.LeaderNotAvailable
	}
	ctx, cancel := context.WithTimeout(context.Background(), fetchTimeout)
	defer cancel()
	leader := r.client.SeedBrokers()[registration.Leader-1]
	if err := r.findBounds(ctx, leader); err != nil || r.offset >= r.end {
		return nil, err
	}
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition, p.FetchOffset, p.CurrentLeaderEpoch, p.PartitionMaxBytes = r.partition, r.offset, registration.LeaderEpoch, fetchBytes
	req := kmsg.NewPtrFetchRequest()
	req.IsolationLevel, req.MaxBytes = readCommitted, fetchBytes
	req.Topics = []kmsg.FetchRequestTopic{{Topic: r.topic, TopicID: t.ID, Partitions: []kmsg.FetchRequestTopicPartition{p}}}
	resp, err := req.RequestWith(ctx, leader)
	if err != nil {
		return nil, err
	}
	if len(resp.Topics) == 0 {
		return nil, errors.Join(errNoProgress, kerr.ErrorForCode(resp.ErrorCode))
	}
	options := kgo.ProcessFetchPartitionOpts{Offset: r.offset, IsolationLevel: kgo.ReadCommitted(), Topic: r.topic, Partition: r.partition}
	fetched, next := kgo.ProcessFetchPartition(options, &resp.Topics[0].Partitions[0], decompressor{kgo.DefaultDecompressor()}, nil)
	if fetched.Err != nil || next == r.offset {
		r.end = -1 // retention or a new leader may have moved the bounds
		return nil, errors.Join(errNoProgress, fetched.Err)
	}
	r.offset = next
	return fetched.Records, nil
}

// decompressor avoids franz-go's zstd decoder, whose finalizer crashes the process if a bubble has created it.
type decompressor struct{ kgo.Decompressor }

func (d decompressor) Decompress(src []byte, codec kgo.CompressionCodecType) ([]byte, error) {
	if codec != kgo.CodecZstd {
		return d.Decompressor.Decompress(src, codec)
	}
	decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true))
	if err != nil {
		return nil, err
	}
	defer decoder.Close()
	return decoder.DecodeAll(src, nil)
}

var errNoProgress = errors.New("the leader returned no records")

// The values of Kafka's protocol.
const (
	readCommitted     = 1
	latestTimestamp   = -1
	earliestTimestamp = -2
)

// findBounds asks for the first and the last stable offset, unless they are known. ListOffsets fails until a new
// leader's high watermark has caught up (KIP-207), whereas a fetch would return too little.
func (r *partitionRead) findBounds(ctx context.Context, leader *kgo.Broker) error {
	if r.end >= 0 {
		return nil
	}
	var bounds [2]int64
	for i, timestamp := range []int64{earliestTimestamp, latestTimestamp} {
		p := kmsg.NewListOffsetsRequestTopicPartition()
		p.Partition, p.Timestamp = r.partition, timestamp
		req := kmsg.NewPtrListOffsetsRequest()
		req.IsolationLevel = readCommitted
		req.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: r.topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{p}}}
		resp, err := req.RequestWith(ctx, leader)
		if err != nil {
			return err
		}
		listed := resp.Topics[0].Partitions[0]
		if err := kerr.ErrorForCode(listed.ErrorCode); err != nil {
			return err
		}
		bounds[i] = listed.Offset
	}
	r.offset, r.end = max(r.offset, bounds[0]), bounds[1]
	return nil
}
