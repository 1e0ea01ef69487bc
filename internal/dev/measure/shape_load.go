package main

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
)

// shapeTopic is the topic of a shape.
type shapeTopic struct {
	shape
	topic      string
	prepared   []record.Batch
	plainBytes int     // of the records of a batch
	ends       []int32 // by partition; each is also the next sequence number of its producer
}

// preparedBatches differ, so that the broker's codecs do not meet the same bytes again and again.
const preparedBatches = 8

// createShapeTopic creates a topic with one replica, if the shape needs a topic.
func createShapeTopic(ctx context.Context, k *harness.Broker, s shape) (*shapeTopic, error) {
	t := newShapeTopic(s, s.name)
	if s.partitions == 0 {
		return t, nil
	}
	return t, k.CreateTopic(ctx, t.topic, len(t.ends), topicConfig(s.stored))
}

func newShapeTopic(s shape, topic string) *shapeTopic {
	t := &shapeTopic{shape: s, topic: topic, ends: make([]int32, s.lanes()*s.partitions)}
	if s.partitions == 0 {
		return t
	}
	random := rand.New(rand.NewPCG(1, 1))
	for range preparedBatches {
		var b record.Builder
		b.Reset(nil, record.Options{Codec: s.codec, LeaderEpoch: record.NoLeaderEpoch})
		for range s.records {
			b.Append(time.Now().UnixMilli(), nil, text(random, s.recordBytes), nil)
		}
		t.plainBytes = b.Len() - record.HeaderBytes
		t.prepared = append(t.prepared, b.Finish())
	}
	return t
}

func (t *shapeTopic) start(l *load, k *harness.Broker, pace int) {
	if t.rate == 0 {
		return
	}
	ends := slices.Clone(t.ends)
	for lane := range t.lanes() {
		if t.connects {
			l.Run(func() error { return l.repeat(t.rate*pace, lane, t.lanes(), func() error { return t.connect(l, k) }) })
			continue
		}
		sent := new(atomic.Int64)
		for range t.consumers {
			l.Run(func() error {
				return t.withConnection(l, k, func(c *connection) error { return t.consume(c, lane, ends, sent) })
			})
		}
		l.Run(func() error {
			return t.withConnection(l, k, func(c *connection) error { return t.produce(c, lane, pace, sent) })
		})
	}
}

func (t *shapeTopic) connect(l *load, k *harness.Broker) error {
	return t.withConnection(l, k, func(c *connection) error { return c.call(&kmsg.ApiVersionsRequest{}, &kmsg.ApiVersionsResponse{}) })
}

// atSequence is where a batch has its base sequence.
const atSequence = 53

// produce adds each record to recordsSent before it sends the record.
func (t *shapeTopic) produce(c *connection, lane, pace int, recordsSent *atomic.Int64) error {
	parts := make([]kmsg.ProduceRequestTopicPartition, t.batches)
	request := &kmsg.ProduceRequest{Version: 9, Acks: -1, TimeoutMillis: 30_000}
	request.Topics = []kmsg.ProduceRequestTopic{{Topic: t.topic, Partitions: parts}}
	sent := 0
	return c.repeat(t.rate*pace, lane, t.lanes(), func() error {
		for i := range parts {
			partition := lane*t.partitions + sent%t.partitions
			batch := record.Batch(append(parts[i].Records[:0], t.prepared[sent%preparedBatches]...))
			binary.BigEndian.PutUint32(batch[atSequence:], uint32(t.ends[partition]))
			batch.SetProducerID(int64(1_000_000 + lane)) // and the CRC
			parts[i].Partition, parts[i].Records = int32(partition), batch
			if !t.retries {
				t.ends[partition] += int32(t.records)
			}
			sent++
		}
		recordsSent.Add(int64(t.batches * t.records))
		response := &kmsg.ProduceResponse{Version: request.Version}
		if err := c.call(request, response); err != nil {
			return err
		}
		for _, topic := range response.Topics {
			for _, p := range topic.Partitions {
				if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
					return fmt.Errorf("produce: %w", err)
				}
			}
		}
		t.countAppends(c.load)
		return nil
	})
}

func (t *shapeTopic) countAppends(l *load) {
	l.count(cpucost.Append, float64(t.batches))
	l.count(cpucost.Record, float64(t.batches*t.records))
	kib := float64(t.batches*t.plainBytes) / 1024
	if t.codec != record.None {
		l.count(cpucost.Decompress(t.codec), kib)
	}
	if t.stored != record.None {
		l.count(cpucost.Compress(t.stored), kib)
	}
}

// consume fetches as Java's consumer does: in an incremental session, with its defaults.
// A fetch counts as one that waits if the consumer has received every record that the lane's producer has sent.
func (t *shapeTopic) consume(c *connection, lane int, ends []int32, recordsSent *atomic.Int64) error {
	var received int64
	positions := slices.Clone(ends)
	var changed []kmsg.FetchRequestTopicPartition
	moveTo := func(partition int32, offset int64) {
		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.FetchOffset, p.PartitionMaxBytes = partition, offset, 1<<20
		changed = append(changed, p)
		received += offset - int64(positions[partition])
		positions[partition] = int32(offset)
	}
	for partition := lane * t.partitions; partition < (lane+1)*t.partitions; partition++ {
		moveTo(int32(partition), int64(ends[partition]))
	}
	request := kmsg.NewPtrFetchRequest()
	request.Version, request.ReplicaID, request.SessionEpoch = 12, -1, 0
	request.MaxWaitMillis, request.MinBytes, request.MaxBytes = 500, 1, 50<<20
	defer context.AfterFunc(c.Context, func() { _ = c.SetDeadline(time.Now()) })() // ends the last long poll
	fetch := func() error {
		waits := recordsSent.Load() == received
		request.Topics = nil
		if len(changed) > 0 {
			request.Topics = []kmsg.FetchRequestTopic{{Topic: t.topic, Partitions: changed}}
		}
		response := &kmsg.FetchResponse{Version: request.Version}
		if err := errors.Join(c.call(request, response), kerr.ErrorForCode(response.ErrorCode)); err != nil {
			return err
		}
		if response.SessionID == 0 {
			return errors.New("fetch: the broker granted no session")
		}
		request.SessionID = response.SessionID
		request.SessionEpoch++
		changed = nil
		for _, topic := range response.Topics {
			for _, p := range topic.Partitions {
				if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
					return fmt.Errorf("fetch: %w", err)
				}
				if next := nextOffset(p.RecordBatches); next > 0 {
					moveTo(p.Partition, next)
				}
			}
		}
		c.count(cpucost.Fetch, 1)
		c.count(cpucost.Watched, float64(t.partitions))
		c.count(cpucost.Read, float64(len(changed)))
		if waits {
			c.count(cpucost.Woken, float64(t.partitions))
		}
		return nil
	}
	if t.fetchRate > 0 {
		return c.repeat(t.fetchRate*t.lanes(), lane, t.lanes(), fetch)
	}
	for {
		if err := fetch(); err != nil {
			return err
		}
	}
}

// nextOffset is the offset after the last whole batch, or 0 if there is none.
func nextOffset(batches []byte) (next int64) {
	for batch, rest := record.Split(batches); batch != nil; batch, rest = record.Split(rest) {
		next = batch.NextOffset()
	}
	return next
}

// connection sends one request at a time, and counts it.
type connection struct {
	net.Conn
	*load
	secure            bool
	request, response []byte
}

// connectionMax ends a run whose broker hangs.
const connectionMax = 5 * time.Minute

func (t *shapeTopic) withConnection(l *load, k *harness.Broker, use func(*connection) error) error {
	conn, err := t.dial(k)
	if err != nil {
		return err
	}
	c := &connection{Conn: conn, load: l, secure: t.tls}
	c.countWithTLS(cpucost.Connection, cpucost.Handshake, 1)
	return errors.Join(conn.SetDeadline(time.Now().Add(connectionMax)), use(c), conn.Close())
}

func (t *shapeTopic) dial(k *harness.Broker) (net.Conn, error) {
	if t.tls {
		return tls.Dial("tcp", k.Secure, k.TLS)
	}
	return net.Dial("tcp", k.Plain)
}

func (c *connection) countWithTLS(plain, secure cpucost.Term, amount float64) {
	c.count(plain, amount)
	if c.secure {
		c.count(secure, amount)
	}
}

var formatter = kmsg.NewRequestFormatter(kmsg.FormatterClientID("measure"))

func (c *connection) call(request kmsg.Request, response kmsg.Response) error {
	c.request = formatter.AppendRequest(c.request[:0], request, 1)
	if _, err := c.Write(c.request); err != nil {
		return err
	}
	var prefix [4]byte
	if _, err := io.ReadFull(c, prefix[:]); err != nil {
		return err
	}
	length := int(binary.BigEndian.Uint32(prefix[:]))
	c.response = slices.Grow(c.response[:0], length)[:length]
	if _, err := io.ReadFull(c, c.response); err != nil {
		return err
	}
	c.countWithTLS(cpucost.Request, cpucost.TLSRequest, 1)
	c.countWithTLS(cpucost.KiBIn, cpucost.TLSKiBIn, float64(len(c.request))/1024)
	c.countWithTLS(cpucost.KiBOut, cpucost.TLSKiBOut, float64(len(prefix)+length)/1024)
	header := 4 // the correlation id
	if request.IsFlexible() {
		header++ // no tagged fields
	}
	return response.ReadFrom(c.response[header:])
}
