package load

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/kafka/connect"
	"github.com/windtunnel/windtunnel/internal/text/properties"
)

// ignoredProperties are those of Java's clients that franz-go has no use for. A run names the ones that it finds.
var ignoredProperties = strings.Fields(`
	allow.auto.create.topics check.crcs client.dns.lookup compression.gzip.level compression.lz4.level compression.zstd.level
	connections.max.idle.ms default.api.timeout.ms enable.metrics.push exclude.internal.topics group.id group.protocol
	heartbeat.interval.ms interceptor.classes key.deserializer key.serializer max.block.ms max.poll.interval.ms max.poll.records
	metadata.max.age.ms metadata.max.idle.ms metadata.recovery.strategy metric.reporters metrics.num.samples
	metrics.recording.level metrics.sample.window.ms partition.assignment.strategy partitioner.adaptive.partitioning.enable
	partitioner.availability.timeout.ms partitioner.class partitioner.ignore.keys receive.buffer.bytes reconnect.backoff.max.ms
	reconnect.backoff.ms retry.backoff.max.ms retry.backoff.ms send.buffer.bytes session.timeout.ms
	socket.connection.setup.timeout.max.ms socket.connection.setup.timeout.ms transaction.timeout.ms value.deserializer value.serializer`)

// clientSettings is what a driver file says about producers and consumers.
type clientSettings struct {
	connection         []properties.Entry
	producer, consumer []kgo.Opt
	ignored            []string

	idempotenceOff, noAcks   bool
	inFlight                 int
	batchBytes, requestBytes int
	commitAfterPoll          bool
}

// batchBytesDefault is franz-go's, which a broker's default message.max.bytes allows.
const batchBytesDefault = 1_000_012

// readClientSettings reports all mistakes of a driver at once.
func readClientSettings(d *Driver) (*clientSettings, error) {
	s := &clientSettings{inFlight: 5, batchBytes: batchBytesDefault, requestBytes: math.MaxInt32}
	known := s.table()
	var errs []error
	for _, block := range [][2]string{{"commonConfig", d.CommonConfig}, {"producerConfig", d.ProducerConfig}, {"consumerConfig", d.ConsumerConfig}} {
		entries, err := entriesOf(block[0], block[1])
		errs = append(errs, err)
		for _, e := range entries {
			if err := s.set(known, e); err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", block[0], err))
			}
		}
	}
	return s, errors.Join(errs...)
}

// entriesOf reads a block in Java's .properties format. The last of a repeated key wins.
func entriesOf(block, text string) ([]properties.Entry, error) {
	entries, err := properties.Parse([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", block, err)
	}
	entries, _ = properties.Latest(entries)
	return entries, nil
}

func (s *clientSettings) set(known map[string]func(string) error, e properties.Entry) error {
	switch apply, value := known[e.Key], strings.TrimSpace(e.Value); {
	case apply != nil:
		if err := apply(value); err != nil {
			return fmt.Errorf("%s=%s: %w", e.Key, value, err)
		}
	case connect.IsProperty(e.Key):
		s.connection = append(s.connection, e)
	case slices.Contains(ignoredProperties, e.Key):
		s.ignored = append(s.ignored, e.Key)
	default:
		if near := config.Nearest(e.Key, append(sortedKeys(known), ignoredProperties...)); near != "" {
			return fmt.Errorf("%s is not known; did you mean %s?", e.Key, near)
		}
		return fmt.Errorf("%s is not known", e.Key)
	}
	return nil
}

func (s *clientSettings) table() map[string]func(string) error {
	producer := func(o kgo.Opt) { s.producer = append(s.producer, o) }
	consumer := func(o kgo.Opt) { s.consumer = append(s.consumer, o) }
	ms := func(n int) time.Duration { return time.Duration(n) * time.Millisecond }
	const most = math.MaxInt32
	return map[string]func(string) error{
		"acks": choice([]string{"all", "-1", "1", "0"}, func(i int) {
			producer(kgo.RequiredAcks([]kgo.Acks{kgo.AllISRAcks(), kgo.AllISRAcks(), kgo.LeaderAck(), kgo.NoAck()}[i]))
			s.idempotenceOff, s.noAcks = s.idempotenceOff || i > 1, i == 3
		}),
		"compression.type": choice([]string{"none", "gzip", "snappy", "lz4", "zstd"}, func(i int) {
			producer(kgo.ProducerBatchCompression([]kgo.CompressionCodec{kgo.NoCompression(), kgo.GzipCompression(),
				kgo.SnappyCompression(), kgo.Lz4Compression(), kgo.ZstdCompression()}[i]))
		}),
		"enable.idempotence":  boolean(func(on bool) { s.idempotenceOff = s.idempotenceOff || !on }),
		"linger.ms":           number(0, 60_000, func(n int) { producer(kgo.ProducerLinger(ms(n))) }),
		"batch.size":          number(0, 1<<30, func(n int) { s.batchBytes = n }),
		"max.request.size":    number(1, most, func(n int) { s.requestBytes = n }),
		"buffer.memory":       number(1, math.MaxInt, func(n int) { producer(kgo.MaxBufferedBytes(n)) }),
		"retries":             number(0, most, func(n int) { producer(kgo.RecordRetries(n)) }),
		"request.timeout.ms":  number(100, most, func(n int) { producer(kgo.ProduceRequestTimeout(ms(n))) }),
		"delivery.timeout.ms": number(1000, most, func(n int) { producer(kgo.RecordDeliveryTimeout(ms(n))) }),

		"max.in.flight.requests.per.connection": number(1, most, func(n int) { s.inFlight = n }),

		// A run reads all that it sends, from a topic of its own.
		"auto.offset.reset":       choice([]string{"earliest", "latest"}, func(int) {}),
		"enable.auto.commit":      boolean(func(on bool) { s.commitAfterPoll = !on }),
		"auto.commit.interval.ms": number(0, most, func(n int) { consumer(kgo.AutoCommitInterval(ms(max(n, 100)))) }),
		"isolation.level": choice([]string{"read_uncommitted", "read_committed"}, func(i int) {
			consumer(kgo.FetchIsolationLevel([]kgo.IsolationLevel{kgo.ReadUncommitted(), kgo.ReadCommitted()}[i]))
		}),
		"client.rack":               func(rack string) error { consumer(kgo.Rack(rack)); return nil },
		"fetch.min.bytes":           number(1, 1<<30, func(n int) { consumer(kgo.FetchMinBytes(int32(n))) }),
		"fetch.max.wait.ms":         number(0, 60_000, func(n int) { consumer(kgo.FetchMaxWait(ms(max(n, 10)))) }),
		"max.partition.fetch.bytes": number(1, most, func(n int) { consumer(kgo.FetchMaxPartitionBytes(int32(n))) }),
		"fetch.max.bytes": number(1, 1<<30, func(n int) {
			consumer(kgo.FetchMaxBytes(int32(n)))
			consumer(kgo.BrokerMaxReadBytes(1 << 30))
		}),
	}
}

// batchOverheadBytes is more than a batch of one record needs beside its value.
const batchOverheadBytes = 512

// producerOptions completes the options for records of a size. As in Java, batch.size is
// no limit on a record: a larger one gets a batch of its own.
func (s *clientSettings) producerOptions(messageBytes int) ([]kgo.Opt, error) {
	if messageBytes > s.requestBytes {
		return nil, fmt.Errorf("messageSize %d is more than the driver's max.request.size=%d", messageBytes, s.requestBytes)
	}
	batch := max(min(s.batchBytes, s.requestBytes), messageBytes+batchOverheadBytes)
	options := append(slices.Clone(s.producer), kgo.ProducerBatchMaxBytes(int32(batch)))
	if batch > 50<<20 {
		options = append(options, kgo.BrokerMaxWriteBytes(1<<30))
	}
	if s.idempotenceOff {
		options = append(options, kgo.DisableIdempotentWrite(), kgo.MaxProduceRequestsInflightPerBroker(s.inFlight))
	}
	return options, nil
}

// unused lists the driver's properties that have no effect. franz-go fixes the requests in flight of an idempotent producer.
func (s *clientSettings) unused() []string {
	if !s.idempotenceOff && s.inFlight != 5 {
		return append(slices.Clone(s.ignored), "max.in.flight.requests.per.connection (with idempotence)")
	}
	return s.ignored
}

func topicConfigs(text string) (configs []kmsg.CreateTopicsRequestTopicConfig, err error) {
	entries, err := entriesOf("topicConfig", text)
	for _, e := range entries { // the broker checks them
		c := kmsg.NewCreateTopicsRequestTopicConfig()
		c.Name, c.Value = e.Key, kmsg.StringPtr(strings.TrimSpace(e.Value))
		configs = append(configs, c)
	}
	return configs, err
}

func number(low, high int, apply func(int)) func(string) error {
	return func(v string) error {
		n, err := strconv.Atoi(v)
		if err != nil || n < low || n > high {
			return fmt.Errorf("is not a whole number in %d..%d", low, high)
		}
		apply(n)
		return nil
	}
}

func choice(words []string, apply func(index int)) func(string) error {
	return func(v string) error {
		i := slices.Index(words, strings.ToLower(v))
		if i < 0 {
			return fmt.Errorf("must be one of %s", strings.Join(words, ", "))
		}
		apply(i)
		return nil
	}
}

func boolean(apply func(bool)) func(string) error {
	return choice([]string{"false", "true"}, func(i int) { apply(i == 1) })
}
