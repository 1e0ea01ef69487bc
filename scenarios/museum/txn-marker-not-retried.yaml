# Connections are reset while markers are in flight. Transactions end every 20 ms, so the resets avoid full seconds.
name: txn-marker-not-retried
description: A transaction stays prepared forever, and its partitions hold back all later records.
seed: 5
runs: 20
duration: 60s
settle: 30s
known_bugs: [txn-marker-not-retried]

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
      transaction: { every: 20ms }
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000, transaction.timeout.ms: 10000 }
  consumers:
    - name: reader
      group: readers
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, isolation.level: read_committed, request.timeout.ms: 5000 }

timeline:
  - { at: 20005ms, fault: reset_connections, target: brokers }
  - { at: 22010ms, fault: reset_connections, target: brokers }
  - { at: 24015ms, fault: reset_connections, target: brokers }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind, read_committed]
