package load

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
	"github.com/windtunnel/windtunnel/internal/kafka/connect"
	"github.com/windtunnel/windtunnel/internal/run/real/loadgen"
)

const (
	// dialSeconds is how long a missing broker is waited for.
	dialSeconds = 5
	// reachEvery is the pause between two attempts to reach one.
	reachEvery = 100 * time.Millisecond
	// deliverySeconds is how long a message is tried; Kafka's delivery.timeout.ms.
	deliverySeconds = 120
	// topicReadySeconds is how long new topics may be without leaders.
	topicReadySeconds = 30
	// groupReadySeconds is how long a consumer may wait for its group.
	groupReadySeconds = 60
	// partitionsPerRequest stays below the 10,000 metadata records that Kafka allows one request.
	partitionsPerRequest = 2000
)

// Kafka is a cluster that speaks Kafka's protocol.
type Kafka struct {
	name              string
	seeds             []string
	replicationFactor int16
	topicConfig       []kmsg.CreateTopicsRequestTopicConfig
	common            []kgo.Opt
	clients           *clientSettings
	messageBytes      int // of the workload that runs
}

var _ Target = (*Kafka)(nil)

// NewKafka returns the cluster behind the seed brokers (host:port), with clients
// configured as the driver says.
func NewKafka(name string, seeds []string, d *Driver) (*Kafka, error) {
	return newKafka(name, connection{brokers: strings.Join(seeds, ",")}, d)
}

// connection is what the command line says about reaching a cluster.
type connection struct{ brokers, commandConfig string }

// resolve completes it from the driver's properties and from KAFKA_URL. brokerctl's variables and profiles do not apply.
func (c connection) resolve(s *clientSettings) (connect.Values, error) {
	flags := map[string]string{"brokers": c.brokers, "command-config": c.commandConfig}
	return connect.Resolve(connect.Sources{
		Flag: func(name string) (string, bool) { return flags[name], flags[name] != "" },
		Env: func(name string) string {
			if !strings.HasPrefix(name, "KAFKA_") {
				return ""
			}
			return os.Getenv(name)
		},
		Properties: s.connection, PropertiesName: "commonConfig",
	})
}

func newKafka(name string, c connection, d *Driver) (*Kafka, error) {
	clients, clientsErr := readClientSettings(d)
	topicConfig, topicErr := topicConfigs(d.TopicConfig)
	values, err := c.resolve(clients)
	if err := errors.Join(clientsErr, topicErr, err); err != nil {
		return nil, err
	}
	options, err := values.Options()
	if err != nil {
		return nil, err
	}
	return &Kafka{
		name: name, seeds: values.Seeds(), replicationFactor: int16(d.ReplicationFactor), topicConfig: topicConfig, clients: clients,
		common: append([]kgo.Opt{kgo.ClientID("windtunnel-bench"), kgo.DialTimeout(dialSeconds * time.Second)}, options...),
	}, nil
}

// Name implements Target.
func (k *Kafka) Name() string { return k.name }

// reach returns once a broker answers: one that was started just before this
// program listens before it serves.
func (k *Kafka) reach(ctx context.Context, cl *kgo.Client) error {
	within, cancel := context.WithTimeout(ctx, dialSeconds*time.Second)
	defer cancel()
	again := time.NewTicker(reachEvery)
	defer again.Stop()
	cause := error(context.DeadlineExceeded)
	for {
		err := cl.Ping(within)
		if err == nil {
			return nil
		}
		if within.Err() != nil {
			return cause // of the attempt before: the last one was only cut short
		}
		cause = err
		select {
		case <-within.Done():
			return cause
		case <-again.C:
		}
	}
}

// Prepare implements Target. It returns when every partition has a leader.
func (k *Kafka) Prepare(ctx context.Context, topics []string, partitions int) error {
	cl, err := kgo.NewClient(k.common...)
	if err != nil {
		return err
	}
	defer cl.Close()
	if err := k.reach(ctx, cl); err != nil {
		return fmt.Errorf("no broker of %s responds at %s: %w", k.name, strings.Join(k.seeds, ","), err)
	}
	for some := range slices.Chunk(topics, max(1, partitionsPerRequest/partitions)) {
		if err := k.create(ctx, cl, some, partitions); err != nil {
			return err
		}
	}
	return nil
}

func (k *Kafka) create(ctx context.Context, cl *kgo.Client, topics []string, partitions int) error {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.TimeoutMillis = topicReadySeconds * 1000
	for _, name := range topics {
		t := kmsg.NewCreateTopicsRequestTopic()
		t.Topic, t.NumPartitions, t.ReplicationFactor, t.Configs = name, int32(partitions), k.replicationFactor, k.topicConfig
		req.Topics = append(req.Topics, t)
	}
	resp, err := req.RequestWith(ctx, cl)
	if err != nil {
		return fmt.Errorf("create topics on %s: %w", k.name, err)
	}
	for _, t := range resp.Topics {
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil {
			detail := ""
			if t.ErrorMessage != nil {
				detail = ": " + *t.ErrorMessage
			}
			return fmt.Errorf("create topic %s on %s: %w%s", t.Topic, k.name, err, detail)
		}
	}
	return k.awaitLeaders(ctx, cl, topics, partitions)
}

func (k *Kafka) awaitLeaders(ctx context.Context, cl *kgo.Client, topics []string, partitions int) error {
	ctx, cancel := context.WithTimeout(ctx, topicReadySeconds*time.Second)
	defer cancel()
	for {
		req := kmsg.NewPtrMetadataRequest()
		for _, name := range topics {
			t := kmsg.NewMetadataRequestTopic()
			t.Topic = kmsg.StringPtr(name)
			req.Topics = append(req.Topics, t)
		}
		resp, err := req.RequestWith(ctx, cl)
		if err != nil {
			return fmt.Errorf("wait for the leaders of %d topics on %s: %w", len(topics), k.name, err)
		}
		ready := 0
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				if p.ErrorCode == 0 && p.Leader >= 0 {
					ready++
				}
			}
		}
		if ready == len(topics)*partitions {
			return nil
		}
		pause := time.NewTimer(20 * time.Millisecond)
		select {
		case <-ctx.Done():
			return fmt.Errorf("only %d of %d partitions of %s have a leader after %d s", ready, len(topics)*partitions, k.name, topicReadySeconds)
		case <-pause.C:
		}
	}
}

// Remove implements Target.
func (k *Kafka) Remove(ctx context.Context, topics []string) error {
	cl, err := kgo.NewClient(k.common...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for some := range slices.Chunk(topics, partitionsPerRequest) {
		if err := k.delete(ctx, cl, some); err != nil {
			return err
		}
	}
	return nil
}

func (k *Kafka) delete(ctx context.Context, cl *kgo.Client, topics []string) error {
	req := kmsg.NewPtrDeleteTopicsRequest()
	req.TimeoutMillis = topicReadySeconds * 1000
	req.TopicNames = topics
	for _, name := range topics {
		t := kmsg.NewDeleteTopicsRequestTopic()
		t.Topic = kmsg.StringPtr(name)
		req.Topics = append(req.Topics, t)
	}
	resp, err := req.RequestWith(ctx, cl)
	if err != nil {
		return fmt.Errorf("delete the topics of the run on %s: %w", k.name, err)
	}
	for _, t := range resp.Topics {
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil {
			return fmt.Errorf("delete topic %s on %s: %w", *t.Topic, k.name, err)
		}
	}
	return nil
}

// with returns the cluster's options and more, leaving the former alone.
func (k *Kafka) with(more ...kgo.Opt) []kgo.Opt {
	return append(append([]kgo.Opt(nil), k.common...), more...)
}

type kafkaProducer struct {
	client *kgo.Client
	topic  string
	done   func(*kgo.Record, error)
}

// Produce implements Target.
func (k *Kafka) Produce(topic string, acked func(payload []byte, err error)) (Producer, error) {
	return k.produce(topic, func(r *kgo.Record, err error) { acked(r.Value, err) })
}

func (k *Kafka) cluster() loadtest.Cluster { return loadtest.Cluster{Connection: k.common} }

func (k *Kafka) sender() loadtest.Sender {
	return loadtest.Sender{Idempotent: !k.clients.idempotenceOff, Stamped: k.messageBytes >= loadgen.StampBytes}
}

func (k *Kafka) produce(topic string, done func(*kgo.Record, error)) (recordProducer, error) {
	configured, err := k.clients.producerOptions(k.messageBytes)
	if err != nil {
		return nil, err
	}
	// No linger unless the driver has linger.ms: the system is measured, not a pause of the client.
	defaults := k.with(kgo.RecordDeliveryTimeout(deliverySeconds*time.Second), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerLinger(0))
	cl, err := kgo.NewClient(append(defaults, configured...)...)
	if err != nil {
		return nil, err
	}
	p := &kafkaProducer{client: cl, topic: topic, done: done}
	if k.clients.noAcks {
		p.done = func(r *kgo.Record, err error) {
			r.Offset = -1
			done(r, err)
		}
	}
	return p, nil
}

// Send implements Producer.
func (p *kafkaProducer) Send(key, payload []byte) { p.send(&kgo.Record{Key: key, Value: payload}) }

func (p *kafkaProducer) send(r *kgo.Record) {
	r.Topic = p.topic
	p.client.Produce(context.Background(), r, p.done)
}

// Flush implements Producer.
func (p *kafkaProducer) Flush(ctx context.Context) error { return p.client.Flush(ctx) }

// Close implements Producer.
func (p *kafkaProducer) Close() { p.client.Close() }

type kafkaConsumer struct {
	client   *kgo.Client
	assigned chan struct{} // closed once it has been given its partitions
	stop     context.CancelFunc
	running  sync.WaitGroup
}

// Consume implements Target. A topic of the run's own is read from its start, so
// that a consumer that joins late misses nothing.
func (k *Kafka) Consume(ctx context.Context, topic, subscription string, received func(payload []byte)) (Consumer, error) {
	return k.consume(ctx, topic, subscription, func(records []*kgo.Record) {
		for _, r := range records {
			received(r.Value)
		}
	})
}

func (k *Kafka) consume(_ context.Context, topic, subscription string, received func([]*kgo.Record)) (Consumer, error) {
	c := &kafkaConsumer{assigned: make(chan struct{})}
	// Called after every rebalance, also with nothing new.
	once := sync.OnceFunc(func() { close(c.assigned) })
	opts := k.with(kgo.ConsumeTopics(topic), kgo.ConsumerGroup(topic+"-"+subscription),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.WithPools(&recordPool),
		kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { once() }))
	if k.clients.commitAfterPoll {
		opts = append(opts, kgo.DisableAutoCommit())
	}
	cl, err := kgo.NewClient(append(opts, k.clients.consumer...)...)
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(context.Background())
	c.client, c.stop = cl, stop
	polled := make(chan struct{}, 1)
	c.running.Go(func() {
		defer close(polled)
		for ctx.Err() == nil {
			cl.PollFetches(ctx).EachPartition(func(p kgo.FetchTopicPartition) {
				if len(p.Records) > 0 {
					received(p.Records)
				}
				p.EachRecord((*kgo.Record).Recycle)
			})
			select {
			case polled <- struct{}{}:
			default:
			}
		}
	})
	if k.clients.commitAfterPoll {
		c.running.Go(func() { c.commitEach(polled) })
	}
	return c, nil
}

// recordPool spares the garbage collector the records of each fetched batch, which take more memory than small messages do.
var recordPool recordSlices

type recordSlices struct{ sync.Pool }

// GetRecords implements kgo.PoolRecords.
func (p *recordSlices) GetRecords(count int) []kgo.Record {
	if used, _ := p.Get().(*[]kgo.Record); used != nil && cap(*used) >= count {
		return (*used)[:0]
	}
	return make([]kgo.Record, 0, count)
}

// PutRecords implements kgo.PoolRecords.
func (p *recordSlices) PutRecords(records []kgo.Record) { p.Put(&records) }

// commitEach commits after every poll without holding up the next, as the
// OpenMessaging Benchmark's driver does with auto-commit off.
func (c *kafkaConsumer) commitEach(polled <-chan struct{}) {
	for range polled {
		ctx, cancel := context.WithTimeout(context.Background(), dialSeconds*time.Second)
		_ = c.client.CommitUncommittedOffsets(ctx) // the next commit covers a failed one
		cancel()
	}
}

// Ready implements Consumer.
func (c *kafkaConsumer) Ready(ctx context.Context) error {
	timer := time.NewTimer(groupReadySeconds * time.Second)
	defer timer.Stop()
	select {
	case <-c.assigned:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		return fmt.Errorf("a consumer was assigned no partitions within %d s", groupReadySeconds)
	}
}

// Close implements Consumer.
func (c *kafkaConsumer) Close() {
	c.stop()
	c.running.Wait()
	c.client.Close()
}
