package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// looseProducers have no idempotence. Their settings take the acks, and a request timeout in milliseconds.
var looseProducers = []struct{ library, settings string }{
	{"java", "enable.idempotence: false, acks: %s, request.timeout.ms: %d"},
	{"librdkafka", "acks: %s, socket.timeout.ms: %d"},
	{"sarama", "Producer.Retry.Max: 10, Producer.Retry.Backoff: 1s, acks: %s, Net.ReadTimeout: %dms"},
	{"franz-go", "DisableIdempotentWrite: true, ProduceRequestTimeout: 1s, acks: %s, RequestTimeoutOverhead: %dms"},
	{"kafkajs", "retry.retries: 8, acks: %s, requestTimeout: %d"},
}

// hazards are faults of broker-2 that can lose, duplicate or reorder records. Each begins at 5 s, and lasts for LENGTH.
var hazards = []struct {
	text, events      string
	shortest, longest int
	acks              []string
}{
	{"A leader cannot reach its followers for LENGTH, and is then killed.",
		"at: 5s, for: LENGTH, fault: partition, between: [[broker-2], [broker-1, broker-3]]; at: NEAR_END, for: 14s, fault: kill, BROKER",
		2, 8, []string{"1"}},
	{"Only the clients can reach a leader for LENGTH.",
		"at: 5s, for: LENGTH, fault: partition, between: [[broker-2], [broker-1, broker-3, controller-1]]", 13, 20, []string{"1"}},
	{"A leader's responses are lost for LENGTH, and then the connections break.",
		"at: 5s, for: LENGTH, fault: partition, between: [[broker-2], [shop]], direction: from; " +
			"at: NEAR_END, fault: reset_connections, target: { clients: shop }", 2, 8, []string{"1", "all"}},
	{"A leader is paused for LENGTH.", "at: 5s, for: LENGTH, fault: pause, BROKER", 5, 14, []string{"1", "all"}},
	{"A leader's followers cannot fetch for LENGTH.",
		"at: 5s, for: LENGTH, fault: hold_rpc, api: Fetch, from: { node: broker-3 }, to: { node: broker-2 }", 6, 12, []string{"all"}},
	{"A follower is cut off for LENGTH, and then wins an unclean election.",
		"at: 5s, for: LENGTH, fault: partition, shape: isolate, target: { node: broker-3 }; at: NEAR_END, for: 20s, fault: kill, BROKER",
		14, 20, []string{"1", "all"}},
}

const anomalyScenario = `name: %s
description: "%s"
duration: %ds
cluster: { zones: [a, b, c], controllers: 1, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 2, replication.factor: 2, replicas: [[2, 3], %s], config: { unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, client: %s, zone: a, topic: orders, rate: %d/s, message_size: 200B, keys: uniform,
        config: { %s } }
timeline:
  - { %s }
expect:
  thresholds: { lost_records: "==0", broker_duplicates: "==0", reordered_records: "==0" }
`

// drawAnomaly lets the hazards take turns, and draws all else.
func drawAnomaly(seed uint64, number int) (name, text string) {
	const begin, aftermath = 5, 22
	rng := rand.New(rand.NewPCG(seed, uint64(number)))
	producer, hazard := pick(rng, looseProducers...), hazards[number%len(hazards)]
	length, acks := hazard.shortest+rng.IntN(hazard.longest-hazard.shortest+1), pick(rng, hazard.acks...)
	fill := strings.NewReplacer("LENGTH", fmt.Sprint(length, "s"), "NEAR_END", fmt.Sprint(1000*(begin+length)-200, "ms"),
		"BROKER", "target: { node: broker-2 }", "; ", " }\n  - { ")
	name = fmt.Sprintf("%d-%02d-%s", seed, number+1, producer.library)
	return name, fmt.Sprintf(anomalyScenario, name, fill.Replace(hazard.text)+" acks="+acks, begin+length+aftermath,
		pick(rng, "[2, 3]", "[1, 2]"), producer.library, pick(rng, 10, 30, 100), fmt.Sprintf(producer.settings, acks, pick(rng, 2000, 4000)),
		fill.Replace(hazard.events))
}
