package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// franzOptions turns settings into options.
type franzOptions struct {
	*settings
	list []kgo.Opt
}

// option adds an option, if its setting is given.
func option[T any, O kgo.Opt](o *franzOptions, name string, convert func(string) T, create func(T) O) {
	if value, given := o.take(name); given {
		o.list = append(o.list, create(convert(value)))
	}
}

// flag adds an option, if its setting has a value.
func (o *franzOptions) flag(name, value string, opt kgo.Opt) {
	if have, _ := o.take(name); have == value {
		o.list = append(o.list, opt)
	}
}

func newFranzOptions(s *settings) *franzOptions {
	o := &franzOptions{settings: s}
	if debug {
		prefix := func() string { return time.Now().Format("15:04:05.000 ") }
		o.list = append(o.list, kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelDebug, prefix)))
	}
	option(o, "bootstrap.servers", listOf(text), func(seeds []string) kgo.Opt { return kgo.SeedBrokers(seeds...) })
	option(o, "client.id", text, kgo.ClientID)
	option(o, "client.rack", text, kgo.Rack)
	option(o, "request.timeout.ms", millis, kgo.RequestTimeoutOverhead)
	option(o, "socket.connection.setup.timeout.ms", millis, kgo.DialTimeout)
	option(o, "connections.max.idle.ms", millis, kgo.ConnIdleTimeout)
	option(o, "metadata.max.age.ms", millis, kgo.MetadataMaxAge)
	option(o, "metadata.min.age.ms", millis, kgo.MetadataMinAge)
	option(o, "retry.backoff.max.ms", millis, backoffUpTo)
	return o
}

// backoffUpTo is the default backoff with another maximum.
func backoffUpTo(most time.Duration) kgo.Opt {
	const first = 250 * time.Millisecond
	return kgo.RetryBackoffFn(func(failures int) time.Duration {
		wait := first << min(max(failures-1, 0), 20)
		return min(wait*8/10+rand.N(wait*4/10), most)
	})
}

type franzProducer struct{ client *kgo.Client }

func newFranzProducer(s *settings) (producer, error) {
	o := newFranzOptions(s)
	option(o, "acks", oneOf(s, map[string]kgo.Acks{"all": kgo.AllISRAcks(), "1": kgo.LeaderAck(), "0": kgo.NoAck()}), kgo.RequiredAcks)
	const inFlight = "max.in.flight.requests.per.connection"
	if s.left["enable.idempotence"] != "false" && s.left[inFlight] == "5" {
		s.take(inFlight) // an idempotent producer has five, and refuses the option
	}
	o.flag("enable.idempotence", "false", kgo.DisableIdempotentWrite())
	option(o, inFlight, number, kgo.MaxProduceRequestsInflightPerBroker)
	option(o, "retries", number, kgo.RecordRetries)
	option(o, "produce.timeout.ms", millis, kgo.ProduceRequestTimeout)
	option(o, "linger.ms", millis, kgo.ProducerLinger)
	option(o, "delivery.timeout.ms", zeroIfUnlimited(millis), kgo.RecordDeliveryTimeout)
	option(o, "batch.size", number32, kgo.ProducerBatchMaxBytes)
	option(o, "max.request.size", number32, kgo.BrokerMaxWriteBytes)
	option(o, "buffer.records", number, kgo.MaxBufferedRecords)
	option(o, "buffer.memory", zeroIfUnlimited(number), kgo.MaxBufferedBytes)
	option(o, "compression.type", oneOf(s, map[string]kgo.CompressionCodec{
		"none": kgo.NoCompression(), "gzip": kgo.GzipCompression(), "snappy": kgo.SnappyCompression(),
		"lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
	}), func(codec kgo.CompressionCodec) kgo.Opt { return kgo.ProducerBatchCompression(codec) })
	option(o, "transactional.id", text, kgo.TransactionalID)
	option(o, "transaction.timeout.ms", millis, kgo.TransactionTimeout)
	if err := s.check(); err != nil {
		return nil, err
	}
	client, err := kgo.NewClient(append(o.list, kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
	if err != nil {
		return nil, err
	}
	return franzProducer{client}, nil
}

func (p franzProducer) send(r *record, done func(int64, error)) {
	out := &kgo.Record{Topic: r.topic, Partition: r.partition, Key: r.key, Value: r.value}
	for _, h := range r.headers {
		out.Headers = append(out.Headers, kgo.RecordHeader{Key: string(h[0]), Value: h[1]})
	}
	p.client.Produce(context.Background(), out, func(r *kgo.Record, err error) { done(r.Offset, err) })
}

func (p franzProducer) flush() error { return p.client.Flush(context.Background()) }

func (p franzProducer) begin() error { return p.client.BeginTransaction() }

func (p franzProducer) end(commit bool) error {
	err := p.client.EndTransaction(context.Background(), kgo.TransactionEndTry(commit))
	if errors.Is(err, kerr.OperationNotAttempted) {
		return fmt.Errorf("%w: %v", kerr.TransactionAbortable, err)
	}
	return err
}

func (p franzProducer) close() { p.client.Close() }

// franzConsumer is a member whose application calls PollRecords in a loop.
type franzConsumer struct {
	options    []kgo.Opt
	recordsMax int
	client     *kgo.Client // nil until it has subscribed
	notices
}

func newFranzConsumer(s *settings) (consumer, error) {
	c, o := &franzConsumer{}, newFranzOptions(s)
	set(s, "max.poll.records", &c.recordsMax, number)
	option(o, "group.id", text, kgo.ConsumerGroup)
	option(o, "group.instance.id", text, kgo.InstanceID)
	o.flag("group.protocol", "consumer", kgo.ServerSideBalancer())
	option(o, "session.timeout.ms", millis, kgo.SessionTimeout)
	option(o, "heartbeat.interval.ms", millis, kgo.HeartbeatInterval)
	option(o, "max.poll.interval.ms", millis, kgo.RebalanceTimeout)
	option(o, "partition.assignment.strategy", listOf(oneOf(s, map[string]kgo.GroupBalancer{
		"range": kgo.RangeBalancer(), "roundrobin": kgo.RoundRobinBalancer(),
		"sticky": kgo.StickyBalancer(), "cooperative-sticky": kgo.CooperativeStickyBalancer(),
	})), func(list []kgo.GroupBalancer) kgo.Opt { return kgo.Balancers(list...) })
	option(o, "auto.offset.reset", oneOf(s, map[string]kgo.Offset{
		"earliest": kgo.NewOffset().AtStart(), "latest": kgo.NewOffset().AtEnd(), "none": kgo.NoResetOffset(),
	}), kgo.ConsumeResetOffset)
	o.flag("enable.auto.commit", "false", kgo.DisableAutoCommit())
	o.flag("store.offsets", "true", kgo.GreedyAutoCommit())
	option(o, "auto.commit.interval.ms", millis, kgo.AutoCommitInterval)
	o.flag("isolation.level", "read_committed", kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	option(o, "fetch.max.wait.ms", millis, kgo.FetchMaxWait)
	option(o, "fetch.min.bytes", number32, kgo.FetchMinBytes)
	option(o, "fetch.max.bytes", number32, kgo.FetchMaxBytes)
	option(o, "max.partition.fetch.bytes", number32, kgo.FetchMaxPartitionBytes)
	if err := s.check(); err != nil {
		return nil, err
	}
	// A partition delivers nothing between its loss and its next assignment, so OnPartitionsRevoked keeps its default, which commits.
	c.options = append(o.list, kgo.OnPartitionsAssigned(c.assigned))
	if err := kgo.ValidateOpts(c.options...); err != nil {
		return nil, err
	}
	return c, nil
}

func (c *franzConsumer) assigned(_ context.Context, client *kgo.Client, added map[string][]int32) {
	c.moved(added)
	_, generation := client.GroupMetadata()
	c.add("generation", fmt.Sprint(generation))
}

func (c *franzConsumer) subscribe(topics []string) (err error) {
	c.client, err = kgo.NewClient(append(c.options, kgo.ConsumeTopics(topics...))...)
	return err
}

func (c *franzConsumer) poll(to call, timeout time.Duration) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	fetches := c.client.PollRecords(ctx, c.recordsMax)
	c.report(to)
	fetches.EachRecord(func(in *kgo.Record) {
		r := &record{topic: in.Topic, partition: in.Partition, offset: in.Offset, key: in.Key, value: in.Value}
		for _, h := range in.Headers {
			r.headers = append(r.headers, [2][]byte{[]byte(h.Key), h.Value})
		}
		to.deliver(r)
	})
	for _, e := range fetches.Errors() {
		if e.Err != ctx.Err() {
			err = e.Err
		}
	}
	return err
}

func (c *franzConsumer) commit() error {
	return c.client.CommitUncommittedOffsets(context.Background())
}

func (c *franzConsumer) close() {
	if c.client != nil {
		c.client.Close()
	}
}
