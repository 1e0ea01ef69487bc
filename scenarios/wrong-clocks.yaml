# Wrong clocks lose no record. A drift of half a second per second is far worse than any real machine's.
# On Apache Kafka the outages can be much longer than here: a node whose clock was set back cannot reconnect until the
# clock has caught up. That is the gap reconnect-clock, which this scenario accepts.
name: wrong-clocks
description: Clocks jump, oscillate, run fast and run slow while brokers and the active controller die.
seed: 1
runs: 100
duration: 190s
settle: 30s

cluster:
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
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - name: billing
      group: billing
      count: 3
      topic: orders
      processing_time: 200us
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 20s, fault: clock, target: { node: broker-2 }, bump: -1h }
  - { at: 25s, fault: clock, target: { node: broker-4 }, bump: 30m }
  - { at: 30s, for: 60s, fault: clock, target: { node: broker-3 }, drift: -500ms }
  - { at: 30s, for: 80s, fault: clock, target: { node: broker-5 }, strobe: 10m, period: 700ms }
  - { at: 35s, for: 80s, fault: clock, target: { node: controller-1 }, drift: 500ms }
  - { at: 40s, for: 70s, fault: clock, target: { node: controller-2 }, drift: -500ms }
  - { at: 50s, for: 20s, fault: kill, target: active_controller }
  - { at: 60s, for: 20s, fault: kill, target: { node: broker-3 } }
  - { at: 90s, for: 20s, fault: kill, target: { node: broker-5 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  during_fault:
    produce_unavailability: { per_partition: "max<=30s" }
    produce_errors: { count: "==0" }
  after_heal:
    in_sync_replicas: { reach: 100%, within: 90s }
    consumer_lag: { reach: baseline, within: 90s }
  thresholds:
    produce_latency: ["p99<50ms"]
  minimums: { acked: 15000 }
  accept_gaps: [reconnect-clock]
