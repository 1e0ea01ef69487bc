# Three seconds down, three seconds up, for two minutes. No broker is away long enough to be fenced (9 s) or to leave an
# ISR (30 s), so nothing fails over, and everything that needs zone c stalls repeatedly. Four seconds down and two up is
# far worse: TCP's retransmissions keep hitting the next outage.
name: flapping-network
description: A zone's uplink goes down and up every three seconds, under three topics with different durability settings.
seed: 1
runs: 100
duration: 4m

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2 }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }

topics:
  payments: { partitions: 3, replication.factor: 3 }
  profiles: { partitions: 3, replication.factor: 3, config: { cleanup.policy: compact } }
  clicks:   { partitions: 3, replication.factor: 2, config: { min.insync.replicas: 1 } }

workload:
  producers:
    - { name: shop, count: 3, topic: payments, executor: constant-arrival-rate, rate: 30/s, message_size: 200B, transaction: { every: 100ms } }
    - { name: crm, topic: profiles, executor: constant-arrival-rate, rate: 20/s, message_size: 200B, keys: { distribution: uniform, cardinality: 500 } }
    # This topic's weak settings do not affect the guarantees of the others.
    - { name: web, count: 3, topic: clicks, executor: constant-arrival-rate, rate: 100/s, message_size: 100B, config: { acks: 1, enable.idempotence: false } }
  consumers:
    - { name: ledger, group: ledger, count: 3, topic: payments, config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false } }
    - { name: cache, group: cache, topic: profiles, config: { group.protocol: consumer, auto.offset.reset: earliest, enable.auto.commit: false } }
    - { name: stats, group: stats, count: 3, topic: clicks, config: { auto.offset.reset: earliest } }

timeline:
  - { at: 60s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 66s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 72s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 78s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 84s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 90s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 96s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 102s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 108s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 114s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 120s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 126s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 132s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 138s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 144s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 150s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 156s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 162s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 168s, for: 3s, fault: partition, between: [[c], [a, b]] }
  - { at: 174s, for: 3s, fault: partition, between: [[c], [a, b]] }

expect:
  loss: predicted
  during_fault:
    produce_errors: "==0"
  after_heal:
    in_sync_replicas: { reach: 100%, within: 1m }
    stable_groups: { reach: 100%, within: 1m }
    consumer_lag: { reach: baseline, within: 1m }
