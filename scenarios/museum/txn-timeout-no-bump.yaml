# Transactions run slightly longer than their time-out. After the first half has been aborted, the producers write to
# new partitions.
name: txn-timeout-no-bump
description: Producers commit the second half of a transaction whose first half has been aborted.
seed: 1
runs: 20
duration: 120s
settle: 30s
known_bugs: [txn-timeout-no-bump]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2, transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000 }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }

topics:
  orders:
    partitions: 50
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: writer
      count: 3
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 6/s
      message_size: 200B
      keys: { distribution: uniform, cardinality: 1000 }
      transaction: { every: 6s }
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000, transaction.timeout.ms: 5000 }
  consumers:
    - name: reader
      group: readers
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, isolation.level: read_committed, request.timeout.ms: 5000 }

timeline: []

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind, read_committed]
  stuck: [writer]   # its transactions are meant to time out
