package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"sync"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kerr"
)

// restartTime is when an application that could not connect tries again.
const restartTime = time.Second

func saramaConfig(s *settings) (c *sarama.Config, seeds []string) {
	c = sarama.NewConfig()
	set(s, "bootstrap.servers", &seeds, listOf(text))
	set(s, "client.id", &c.ClientID, text)
	set(s, "client.rack", &c.RackID, text)
	set(s, "request.timeout.ms", &c.Net.ReadTimeout, millis)
	set(s, "socket.connection.setup.timeout.ms", &c.Net.DialTimeout, millis)
	set(s, "metadata.min.age.ms", &c.Metadata.Retry.Backoff, millis)
	set(s, "metadata.retries", &c.Metadata.Retry.Max, number)
	set(s, "metadata.max.age.ms", &c.Metadata.RefreshFrequency, zeroIfUnlimited(millis))
	return c, seeds
}

// connect makes a client. sarama connects at once, and fails if no broker responds.
func connect[T any](s *settings, c *sarama.Config, create func() (T, error)) (client T, err error) {
	if err := errors.Join(s.check(), c.Validate()); err != nil {
		return client, err
	}
	for {
		if client, err = create(); err == nil {
			return client, nil
		}
		log.Printf("%s: connect: %v", c.ClientID, err)
		time.Sleep(restartTime)
	}
}

// saramaProducer is an AsyncProducer whose application reads both of its channels.
type saramaProducer struct {
	client  sarama.AsyncProducer
	pending sync.WaitGroup
}

func newSaramaProducer(s *settings) (producer, error) {
	c, seeds := saramaConfig(s)
	p := &c.Producer
	p.Return.Successes = true
	p.Partitioner = sarama.NewManualPartitioner
	set(s, "acks", &p.RequiredAcks, oneOf(s, map[string]sarama.RequiredAcks{"all": sarama.WaitForAll, "1": sarama.WaitForLocal, "0": sarama.NoResponse}))
	set(s, "enable.idempotence", &p.Idempotent, isTrue)
	set(s, "max.in.flight.requests.per.connection", &c.Net.MaxOpenRequests, number)
	set(s, "retries", &p.Retry.Max, number)
	set(s, "retry.backoff.ms", &p.Retry.Backoff, millis)
	set(s, "produce.timeout.ms", &p.Timeout, millis)
	set(s, "linger.ms", &p.Flush.Frequency, millis)
	set(s, "batch.records", &p.Flush.MaxMessages, number)
	set(s, "batch.size", &p.Flush.Bytes, number)
	set(s, "max.request.size", &p.MaxMessageBytes, number)
	set(s, "compression.type", &p.Compression, oneOf(s, map[string]sarama.CompressionCodec{
		"none": sarama.CompressionNone, "gzip": sarama.CompressionGZIP, "snappy": sarama.CompressionSnappy,
		"lz4": sarama.CompressionLZ4, "zstd": sarama.CompressionZSTD,
	}))
	set(s, "transactional.id", &p.Transaction.ID, text)
	set(s, "transaction.timeout.ms", &p.Transaction.Timeout, millis)
	client, err := connect(s, c, func() (sarama.AsyncProducer, error) { return sarama.NewAsyncProducer(seeds, c) })
	if err != nil {
		return nil, err
	}
	out := &saramaProducer{client: client}
	go func() {
		for m := range client.Successes() {
			out.finish(m, nil)
		}
	}()
	go func() {
		for e := range client.Errors() {
			out.finish(e.Msg, e.Err)
		}
	}()
	return out, nil
}

func (p *saramaProducer) send(r *record, done func(int64, error)) {
	m := &sarama.ProducerMessage{Topic: r.topic, Partition: r.partition, Offset: -1, Metadata: done}
	if r.key != nil {
		m.Key = sarama.ByteEncoder(r.key)
	}
	if r.value != nil {
		m.Value = sarama.ByteEncoder(r.value)
	}
	for _, h := range r.headers {
		m.Headers = append(m.Headers, sarama.RecordHeader{Key: h[0], Value: h[1]})
	}
	p.pending.Add(1)
	p.client.Input() <- m
}

func (p *saramaProducer) finish(m *sarama.ProducerMessage, err error) {
	if done, ours := m.Metadata.(func(int64, error)); ours {
		if _, refused := errors.AsType[sarama.ConfigurationError](err); refused { // it is above Producer.MaxMessageBytes
			err = fmt.Errorf("%w: %v", kerr.MessageTooLarge, err)
		}
		done(m.Offset, err)
		p.pending.Done()
	}
}

func (p *saramaProducer) flush() error {
	p.pending.Wait()
	return nil
}

func (p *saramaProducer) begin() error { return p.client.BeginTxn() }

func (p *saramaProducer) end(commit bool) error {
	if !commit {
		return p.client.AbortTxn()
	}
	err := p.client.CommitTxn()
	if err != nil && p.client.TxnStatus()&sarama.ProducerTxnFlagAbortableError != 0 {
		return fmt.Errorf("%w: %v", kerr.TransactionAbortable, err)
	}
	return err
}

func (p *saramaProducer) close() { p.client.AsyncClose() }

// saramaConsumer is a ConsumerGroup whose application calls Consume in a loop, and marks each record when it has processed it.
type saramaConsumer struct {
	group      sarama.ConsumerGroup
	recordsMax int
	offers     chan *offer
	failures   chan error // of Consume
	inProcess  *offer
	stop       func()
	notices
}

// offer is records of one claim, whose handler waits until they are processed.
type offer struct {
	session   sarama.ConsumerGroupSession
	messages  []*sarama.ConsumerMessage
	processed chan struct{}
}

func newSaramaConsumer(s *settings) (consumer, error) {
	c, seeds := saramaConfig(s)
	out := &saramaConsumer{offers: make(chan *offer), failures: make(chan error, 1), stop: func() {}}
	k, g := &c.Consumer, &c.Consumer.Group
	group, _ := s.take("group.id")
	set(s, "max.poll.records", &out.recordsMax, number)
	set(s, "group.instance.id", &g.InstanceId, text)
	set(s, "session.timeout.ms", &g.Session.Timeout, millis)
	set(s, "heartbeat.interval.ms", &g.Heartbeat.Interval, millis)
	set(s, "max.poll.interval.ms", &g.Rebalance.Timeout, millis)
	set(s, "retry.backoff.ms", &g.Rebalance.Retry.Backoff, millis)
	set(s, "partition.assignment.strategy", &g.Rebalance.GroupStrategies, listOf(oneOf(s, map[string]sarama.BalanceStrategy{
		"range": sarama.NewBalanceStrategyRange(), "roundrobin": sarama.NewBalanceStrategyRoundRobin(),
		"sticky": sarama.NewBalanceStrategySticky(), "cooperative-sticky": sarama.NewBalanceStrategyCooperativeSticky(),
	})))
	set(s, "auto.offset.reset", &k.Offsets.Initial, oneOf(s, map[string]int64{"earliest": sarama.OffsetOldest, "latest": sarama.OffsetNewest}))
	set(s, "enable.auto.commit", &k.Offsets.AutoCommit.Enable, isTrue)
	set(s, "auto.commit.interval.ms", &k.Offsets.AutoCommit.Interval, millis)
	set(s, "isolation.level", &k.IsolationLevel, oneOf(s, map[string]sarama.IsolationLevel{
		"read_committed": sarama.ReadCommitted, "read_uncommitted": sarama.ReadUncommitted,
	}))
	set(s, "fetch.min.bytes", &k.Fetch.Min, number32)
	set(s, "max.partition.fetch.bytes", &k.Fetch.Default, number32)
	set(s, "fetch.max.bytes", &k.Fetch.MaxBytes, number32)
	set(s, "fetch.max.wait.ms", &k.MaxWaitTime, millis)
	set(s, "fetch.error.backoff.ms", &k.Retry.Backoff, millis)
	var err error
	if out.group, err = connect(s, c, func() (sarama.ConsumerGroup, error) { return sarama.NewConsumerGroup(seeds, group, c) }); err != nil {
		return nil, err
	}
	return out, nil
}

// consumePause keeps a Consume that fails at once from spinning.
const consumePause = 100 * time.Millisecond

func (c *saramaConsumer) subscribe(topics []string) error {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	c.stop = func() {
		cancel()
		running.Wait()
	}
	running.Go(func() {
		for ctx.Err() == nil {
			if err := c.group.Consume(ctx, topics, c); err != nil {
				select {
				case c.failures <- err:
					time.Sleep(consumePause)
				case <-ctx.Done():
				}
			}
		}
	})
	return nil
}

func (c *saramaConsumer) Setup(s sarama.ConsumerGroupSession) error {
	c.add("generation", fmt.Sprint(s.GenerationID()))
	return nil
}

func (*saramaConsumer) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (c *saramaConsumer) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	c.moved(map[string][]int32{claim.Topic(): {claim.Partition()}})
	c.add("generation", fmt.Sprint(s.GenerationID())) // a cooperative rebalance does not call Setup
	for {
		o := &offer{session: s, messages: c.receive(s.Context(), claim), processed: make(chan struct{})}
		if len(o.messages) == 0 {
			return nil
		}
		select {
		case c.offers <- o:
			<-o.processed
		case <-s.Context().Done():
			return nil
		}
	}
}

// receive waits for a record, and adds those that are there already. It returns none when the claim ends.
func (c *saramaConsumer) receive(ctx context.Context, claim sarama.ConsumerGroupClaim) (messages []*sarama.ConsumerMessage) {
	for len(messages) == 0 || len(messages) < c.recordsMax && len(claim.Messages()) > 0 {
		select {
		case m, open := <-claim.Messages():
			if !open {
				return messages
			}
			messages = append(messages, m)
		case <-ctx.Done():
			return nil
		}
	}
	return messages
}

// finish marks the records of the last poll, and lets their handler go on.
func (c *saramaConsumer) finish(commit bool) {
	o := c.inProcess
	if o == nil {
		return
	}
	c.inProcess = nil
	o.session.MarkMessage(o.messages[len(o.messages)-1], "")
	if commit {
		o.session.Commit()
	}
	close(o.processed)
}

func (c *saramaConsumer) poll(to call, timeout time.Duration) (err error) {
	c.finish(false)
	select {
	case c.inProcess = <-c.offers:
	case err = <-c.failures:
	case <-time.After(timeout):
	}
	c.report(to)
	if c.inProcess == nil {
		return err
	}
	for _, m := range c.inProcess.messages {
		r := &record{topic: m.Topic, partition: m.Partition, offset: m.Offset, key: m.Key, value: m.Value}
		for _, h := range m.Headers {
			r.headers = append(r.headers, [2][]byte{h.Key, h.Value})
		}
		to.deliver(r)
	}
	return nil
}

func (c *saramaConsumer) commit() error {
	c.finish(true)
	return nil
}

func (c *saramaConsumer) close() {
	c.finish(false)
	c.stop()
	if err := c.group.Close(); err != nil {
		log.Printf("close: %v", err)
	}
}
