# Rule: After a failover, a producer can retry batches older than the five that a leader tracks. The windtunnel behavior
# recognizes them (old-batch in docs/fidelity.md).
name: producer-ahead-of-broker-memory
description: "A leader moves with batches in flight: a broker remembers five of a producer."
seed: 39
duration: 60s
settle: 30s

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 2
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us, bandwidth: 5Gbit }
  disks: { write_latency: 200us }

topics:
  orders:
    partitions: 12
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: checkout
      count: 3
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 120/s
      message_size: 512B
      keys: { distribution: zipf, cardinality: 10000 }
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000, delivery.timeout.ms: 20000 }
  consumers:
    - name: billing
      group: billing
      count: 3
      topic: orders
      processing_time: 200us
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 30s, for: 20s, fault: partition, between: [[a], [c]] }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  minimums: { acked: 3000 }
