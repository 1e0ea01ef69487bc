package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
)

// libraryChoices are settings that people use, under a library's own names. Each list is one decision, and "" keeps the default.
type libraryChoices struct {
	name               string
	producer, consumer [][]string
}

var drawnLibraries = []libraryChoices{
	{
		name: "librdkafka",
		producer: [][]string{
			{"", "acks: 1", "enable.idempotence: true"}, {"", "linger.ms: 50"},
			{"", "message.timeout.ms: 5000", "message.timeout.ms: 12000", "message.timeout.ms: 30000"},
			{"", "", "socket.timeout.ms: 4000", "socket.timeout.ms: 10000"}, {"", "", "retries: 3"},
		},
		consumer: [][]string{
			{"", "session.timeout.ms: 10000"}, {"", "partition.assignment.strategy: cooperative-sticky"}, {"", "auto.commit.interval.ms: 1000"},
		},
	},
	{
		name: "sarama",
		producer: [][]string{
			{"", "Producer.RequiredAcks: WaitForAll"}, {"", "Producer.Retry.Max: 10"}, {"", "Producer.Retry.Backoff: 1s"},
			{"", "", "Producer.Flush.Frequency: 100ms"}, {"", "Net.ReadTimeout: 4s", "Net.ReadTimeout: 12s"},
		},
		consumer: [][]string{
			{"", "Consumer.Group.Session.Timeout: 30s"}, {"", "Consumer.Offsets.AutoCommit.Interval: 5s"}, {"", "", "Net.ReadTimeout: 12s"},
		},
	},
	{
		name: "franz-go",
		producer: [][]string{
			{"", "", "RequiredAcks: LeaderAck, DisableIdempotentWrite: true"}, {"", "ProducerLinger: 50ms"},
			{"", "RecordDeliveryTimeout: 12s", "RecordDeliveryTimeout: 30s"}, {"", "", "ProduceRequestTimeout: 3s"},
			{"", "", "RequestTimeoutOverhead: 3s"}, {"", "", "MetadataMinAge: 1s"},
		},
		consumer: [][]string{{"", "SessionTimeout: 10s"}, {"", "FetchMaxWait: 1s"}},
	},
	{
		name: "kafkajs",
		producer: [][]string{
			{"", "acks: 1"}, {"", "retry.retries: 2", "retry.retries: 8"}, {"", "retry.initialRetryTime: 100"},
			{"", "requestTimeout: 4000", "requestTimeout: 10000"},
		},
		consumer: [][]string{{"", "sessionTimeout: 10000"}, {"", "maxWaitTimeInMs: 1000"}},
	},
}

// drawnFaults hit a broker, which is alone in its zone. The pause stands twice, because only timeouts end its requests.
var drawnFaults = []struct{ does, event string }{
	{"is killed", "for: %ds, fault: kill, target: { node: NODE }"},
	{"is restarted", "down_for: %ds, operator: restart, target: { node: NODE }"},
	{"is paused", "for: %ds, fault: pause, target: { node: NODE }"},
	{"is paused", "for: %ds, fault: pause, target: { node: NODE }"},
	{"is cut off", "for: %ds, fault: zone_outage, mode: network, target: { zone: ZONE }"},
	{"has a slow link", "for: %ds, fault: link, between: [[a], [ZONE]], latency: 200ms"},
}

const drawnScenario = `name: %[1]s
description: %[2]s
duration: %[3]ds
cluster:
  zones: [a, b, c]
  controllers: 1
  brokers: { per_zone: 1, config: { offsets.topic.num.partitions: 1 } }
  offsets_replicas: [%[4]s]
topics:
  orders: { partitions: 3, replication.factor: 3, replicas: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, client: %[5]s, zone: a, topic: orders, rate: 20/s, message_size: 200B, keys: uniform, config: { %[6]s } }
  consumers:
    - { name: billing, client: %[5]s, zone: a, group: billing, count: %[7]d, topic: orders, config: { %[8]s } }
timeline:
%[9]s
expect:
  during_fault: { produce_errors: "count==0", produce_unavailability: "max<=%[10]ds", fetch_unavailability: "max<=%[10]ds" }
`

// drawScenarios writes the random scenarios of -draw. The libraries take turns.
// drawScenarios writes the random scenarios into files.
func (o *clientOptions) drawScenarios() (paths []string, err error) {
	for i := range o.draw {
		name, text := drawScenario(o.drawSeed, i)
		paths = append(paths, filepath.Join(o.dir, name+".yaml"))
		if err := os.WriteFile(paths[i], []byte(text), 0o644); err != nil {
			return nil, fmt.Errorf("write a random scenario: %w", err)
		}
	}
	return paths, nil
}

func drawScenario(seed uint64, number int) (name, text string) {
	rng := rand.New(rand.NewPCG(seed, uint64(number)))
	library := drawnLibraries[number%len(drawnLibraries)]
	var faults drawnTimeline
	if rng.IntN(2) == 0 {
		faults.add(rng, drawnVictim{"Another leader", "broker-2", "b"}, pick(rng, 5, 14))
	}
	victim, coordinator := "A leader", "[1, 2, 3]"
	if rng.IntN(2) == 0 {
		victim, coordinator = "The coordinator", "[3, 1, 2]"
	}
	name = fmt.Sprintf("%03d-%s", number+1, library.name)
	faults.add(rng, drawnVictim{victim, "broker-3", "c"}, pick(rng, 5, 14, 25))
	producer := drawConfig(rng, library.producer)
	consumer := drawConfig(rng, append([][]string{{"auto.offset.reset: earliest"}}, library.consumer...))
	return name, fmt.Sprintf(drawnScenario, name, strings.Join(faults.sentences, " "), faults.end+12, coordinator, library.name, producer,
		pick(rng, 1, 2), consumer, strings.Join(faults.events, "\n"), pick(rng, 3, 15, 20, 40))
}

// drawnTimeline is faults in a row.
type drawnTimeline struct {
	events, sentences []string
	end               int // of the last fault, in seconds
}

type drawnVictim struct{ role, node, zone string }

func (t *drawnTimeline) add(rng *rand.Rand, victim drawnVictim, seconds int) {
	fault := pick(rng, drawnFaults...)
	at := t.end + pick(rng, 5, 8)
	event := strings.NewReplacer("NODE", victim.node, "ZONE", victim.zone).Replace(fmt.Sprintf(fault.event, seconds))
	t.events = append(t.events, fmt.Sprintf("  - { at: %ds, %s }", at, event))
	t.sentences = append(t.sentences, fmt.Sprintf("%s %s for %d s.", victim.role, fault.does, seconds))
	t.end = at + seconds
}

func drawConfig(rng *rand.Rand, decisions [][]string) string {
	var settings []string
	for _, choices := range decisions {
		if setting := pick(rng, choices...); setting != "" {
			settings = append(settings, setting)
		}
	}
	return strings.Join(settings, ", ")
}

func pick[T any](rng *rand.Rand, from ...T) T { return from[rng.IntN(len(from))] }
