# The consumer is paused in the middle of its work, for longer than its session.
name: group-accept-stale-generation
description: A consumer that was paused and removed from its group overwrites its successor's commit.
seed: 1
runs: 10
duration: 40s
settle: 30s
known_bugs: [group-accept-stale-generation]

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
      config: { auto.offset.reset: earliest, enable.auto.commit: false, session.timeout.ms: 6000, heartbeat.interval.ms: 2000 }

timeline:
  - { at: 15s, for: 10s, fault: pause, target: { clients: reader-1 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
