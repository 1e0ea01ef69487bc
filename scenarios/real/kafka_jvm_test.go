//go:build jvm

package real

import (
	"os"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: whole runs on Apache Kafka. KAFKA_HOME names a release; without it Maven fetches one.

func runOnKafka(t *testing.T, text string) (*reports.Result, error) {
	t.Helper()
	s, err := spec.Load([]byte(text), t.Name())
	if err != nil {
		t.Fatal(err)
	}
	kafka, err := FindKafka(t.Context(), s, os.Getenv("KAFKA_HOME"), func(text string) { t.Log(text) })
	if err != nil {
		t.Fatal(err)
	}
	return Run(t.Context(), s, Options{Kafka: kafka, Seed: 1, Progress: func(text string) { t.Log(text) }})
}

func TestEveryKindOfClientOnKafka(t *testing.T) {
	res, err := runOnKafka(t, `
name: clients
duration: 24s
cluster:
  zones: [a]
  controllers: { count: 1 }
  brokers:
    count: 1
    config:
      offsets.topic.replication.factor: 1
      offsets.topic.num.partitions: 1
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      share.coordinator.state.topic.replication.factor: 1
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 1
      log.cleaner.backoff.ms: 1000
topics:
  orders: { partitions: 2, replication.factor: 1 }
  copies: { partitions: 1, replication.factor: 1 }
  payments: { partitions: 2, replication.factor: 1 }
  prices: { partitions: 1, replication.factor: 1, config: { cleanup.policy: compact, segment.ms: 2000, min.cleanable.dirty.ratio: 0.01 } }
groups:
  workers: { config: { share.auto.offset.reset: earliest } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 10/s }
    - { name: bank, topic: payments, executor: constant-arrival-rate, rate: 10/s, transaction: { every: 1s, abort: 40% } }
    - { name: feed, topic: prices, executor: constant-arrival-rate, rate: 10/s, keys: { distribution: uniform, cardinality: 5 }, tombstones: 10% }
  consumers:
    - { name: billing, group: billing, count: 2, topic: orders, config: { auto.offset.reset: earliest, group.protocol: consumer }, pauses: [{ at: 16s, for: 4s }] }
    - { name: books, group: books, topic: payments, config: { auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 6000 } }
    - { name: peek, group: peek, topic: [payments, prices], config: { auto.offset.reset: earliest, enable.auto.commit: false } }
    - { name: worker, group: workers, share: true, topic: orders }
    - { name: mirror, group: mirror, topic: orders, copy_to: copies, config: { auto.offset.reset: earliest, isolation.level: read_committed, enable.auto.commit: false } }
timeline:
  - { at: 8s, for: 3s, fault: kill, target: { clients: books } }
  - { at: 8s, for: 3s, fault: partition, shape: isolate, target: { clients: shop } }
`)
	if err != nil {
		t.Fatal(err)
	}
	if res.Verdict != reports.Pass || res.FaultsInjected != 2 || res.Records.Acked < 600 || res.Records.Compacted == 0 || !strings.HasPrefix(res.Against, "Apache Kafka 4.") {
		t.Errorf("%s on %q: %d faults, %+v\n%v\n%v\n%v", res.Verdict, res.Against, res.FaultsInjected,
			res.Records, res.ReasonTexts(), res.Anomalies, res.ClientErrors)
	}
}

// The cut loses records only if the proxies know every connection between Kafka's nodes.
func TestLossOnKafkaIsFound(t *testing.T) {
	text, err := os.ReadFile("../../internal/dev/calibration/brokers/acks-1-loss.yaml")
	if err != nil {
		t.Fatal(err)
	}
	res, err := runOnKafka(t, string(text))
	if err != nil {
		t.Fatal(err)
	}
	if res.Verdict != reports.Pass || res.Records.Lost < 50 {
		t.Errorf("%s with %d records lost: %v", res.Verdict, res.Records.Lost, res.ReasonTexts())
	}
}

// One at a time: a machine that is short of processors makes them inconclusive.
func TestCasesOnKafka(t *testing.T) {
	kafka, err := FindKafka(t.Context(), new(spec.Scenario), os.Getenv("KAFKA_HOME"), func(text string) { t.Log(text) })
	if err != nil {
		t.Fatal(err)
	}
	for name := range cases {
		t.Run(name, func(t *testing.T) { runCase(t, name, Options{Kafka: kafka}) })
	}
}
