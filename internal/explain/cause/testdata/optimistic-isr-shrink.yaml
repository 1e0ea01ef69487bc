name: isr-shrink-optimistic
description: A leader forgets a slow follower before the controller knows, and acknowledges without it.
seed: 1
runs: 10
duration: 60s
settle: 30s
known_bugs: [isr-shrink-optimistic]

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2, replica.lag.time.max.ms: 5000 }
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
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 10s, for: 20s, fault: hold_rpc, api: AlterPartition, from: { node: broker-1 }, to: active_controller }
  - { at: 10s, for: 14s, fault: partition, between: [[broker-1], [broker-3]] }
  - { at: 22s, for: 20s, fault: kill, target: { node: broker-1 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
