package kafka

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"go.k6.io/k6/js/modules"
	"go.k6.io/k6/metrics"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
)

// kafkaMetrics are those of xk6-kafka that this module can measure honestly, and
// its own. The Trends of produce and end-to-end latency have percentiles over records.
type kafkaMetrics struct {
	writeCount, writerMessages, writerBytes, writerErrors *metrics.Metric
	batchSeconds, writeSeconds, batchSize                 *metrics.Metric
	acksRequired                                          *metrics.Metric
	fetches, readerMessages, readerBytes                  *metrics.Metric
	readerErrors, readerTimeouts, rebalances              *metrics.Metric
	readSeconds, lag, offset, endToEnd                    *metrics.Metric
	lost, duplicated, reordered, unverified               *metrics.Metric
	scriptErrors, idleConsumers, unjudgedOutages          *metrics.Metric
	redelivered, unread, notLinearizable                  *metrics.Metric
	produceStall, fetchStall, consumerLag                 *metrics.Metric
}

func registerMetrics(vu modules.VU) (*kafkaMetrics, error) {
	m := &kafkaMetrics{}
	return m, register(vu, []metricDefinition{
		{&m.writeCount, "kafka_writer_write_count", metrics.Counter, metrics.Default},
		{&m.writerMessages, "kafka_writer_message_count", metrics.Counter, metrics.Default},
		{&m.writerBytes, "kafka_writer_message_bytes", metrics.Counter, metrics.Data},
		{&m.writerErrors, "kafka_writer_error_count", metrics.Counter, metrics.Default},
		{&m.batchSeconds, "kafka_writer_batch_seconds", metrics.Trend, metrics.Time},
		{&m.writeSeconds, "kafka_writer_write_seconds", metrics.Trend, metrics.Time}, // the same samples: xk6-kafka has both names
		{&m.batchSize, "kafka_writer_batch_size", metrics.Trend, metrics.Default},
		{&m.acksRequired, "kafka_writer_acks_required", metrics.Gauge, metrics.Default},
		{&m.fetches, "kafka_reader_fetches_count", metrics.Counter, metrics.Default},
		{&m.readerMessages, "kafka_reader_message_count", metrics.Counter, metrics.Default},
		{&m.readerBytes, "kafka_reader_message_bytes", metrics.Counter, metrics.Data},
		{&m.readerErrors, "kafka_reader_error_count", metrics.Counter, metrics.Default},
		{&m.readerTimeouts, "kafka_reader_timeouts_count", metrics.Counter, metrics.Default},
		{&m.rebalances, "kafka_reader_rebalance_count", metrics.Counter, metrics.Default},
		{&m.readSeconds, "kafka_reader_read_seconds", metrics.Trend, metrics.Time},
		{&m.lag, "kafka_reader_lag", metrics.Gauge, metrics.Default},
		{&m.offset, "kafka_reader_offset", metrics.Gauge, metrics.Default},
		{&m.endToEnd, "kafka_end_to_end_seconds", metrics.Trend, metrics.Time},
		{&m.lost, loadtest.MetricLost, metrics.Counter, metrics.Default},
		{&m.duplicated, loadtest.MetricDuplicated, metrics.Counter, metrics.Default},
		{&m.reordered, loadtest.MetricReordered, metrics.Counter, metrics.Default},
		{&m.unverified, loadtest.MetricUnverified, metrics.Counter, metrics.Default},
		{&m.notLinearizable, loadtest.MetricNotLinearizable, metrics.Counter, metrics.Default},
		{&m.scriptErrors, loadtest.MetricScriptErrors, metrics.Counter, metrics.Default},
		{&m.idleConsumers, loadtest.MetricIdleConsumers, metrics.Counter, metrics.Default},
		{&m.unjudgedOutages, loadtest.MetricUnjudgedOutages, metrics.Counter, metrics.Default},
		{&m.redelivered, "kafka_records_redelivered", metrics.Counter, metrics.Default},
		{&m.unread, "kafka_records_unread", metrics.Gauge, metrics.Default},
		{&m.produceStall, "kafka_produce_stall", metrics.Gauge, metrics.Time},
		{&m.fetchStall, "kafka_fetch_stall", metrics.Gauge, metrics.Time},
		{&m.consumerLag, "kafka_consumer_lag", metrics.Trend, metrics.Default},
	})
}

// metricDefinition describes a metric, and says where to keep it.
type metricDefinition struct {
	into **metrics.Metric
	name string
	kind metrics.MetricType
	of   metrics.ValueType
}

func register(vu modules.VU, definitions []metricDefinition) error {
	for _, def := range definitions {
		metric, err := vu.InitEnv().Registry.NewMetric(def.name, def.kind, def.of)
		if err != nil {
			return fmt.Errorf("register metric %s: %w", def.name, err)
		}
		*def.into = metric
	}
	return nil
}

// value is one sample without its time and tags.
type value struct {
	metric *metrics.Metric
	value  float64
}

// milliseconds is a duration as k6's time metrics have it.
func milliseconds(d time.Duration) float64 { return loadtest.Millis(d) }

// push gives k6 samples of one moment. In the init context there is nobody to
// take them.
func (i *instance) push(topic string, values ...value) {
	state := i.vu.State()
	if state == nil {
		return
	}
	traffic := &i.root.clients.traffic
	values = append(values, value{state.BuiltinMetrics.DataSent, float64(traffic.sent.Swap(0))},
		value{state.BuiltinMetrics.DataReceived, float64(traffic.received.Swap(0))})
	i.root.run.sendValues(state.Tags.GetCurrentValues().Tags.With("topic", topic), values...)
}

// series returns where the latencies of this VU's records in a topic go. Those of the init context go nowhere.
func (i *instance) series(thinner *loadtest.Thinner[*metrics.TagSet], topic string) *loadtest.Series {
	state := i.vu.State()
	if state == nil {
		return &loadtest.Series{}
	}
	return thinner.Series(state.Tags.GetCurrentValues().Tags.With("topic", topic), func() *metrics.TagSet {
		return i.root.run.registry.RootTagSet().With("topic", topic)
	})
}

// connect returns a client's connection. From the first one on, the test is measured.
func (i *instance) connect(ctx context.Context, c *client) (*kgo.Client, error) {
	i.root.run.attach(i.vu)
	return c.get(ctx)
}
