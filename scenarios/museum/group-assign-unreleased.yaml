# There is no fault. A new member gets its partitions before their owners have revoked them.
name: group-assign-unreleased
description: A consumer joins its group and reads partitions that others still read.
seed: 1
runs: 10
duration: 40s
settle: 30s
known_bugs: [group-assign-unreleased]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2 }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }

topics:
  orders:
    partitions: 6
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: writer
      count: 3
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 200B
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - name: reader
      group: readers
      count: 2
      topic: orders
      config: { group.protocol: consumer, auto.offset.reset: earliest }
    - name: another
      group: readers
      topic: orders
      start_at: 15s
      config: { group.protocol: consumer, auto.offset.reset: earliest }

timeline: []

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind, single_owner]
