# A gray failure of the metadata quorum. Each synced write takes 1.5 s, and a checkpoint takes longer than a follower
# waits for its leader. Failovers may be slower, but must finish.
name: slow-quorum
description: Each disk operation of all controllers takes 0.7 s longer, while two brokers and a controller die.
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
  - { at: 30s, for: 120s, fault: disk, target: { role: controllers }, latency: 700ms }
  - { at: 40s, for: 30s, fault: kill, target: { node: broker-3 } }
  - { at: 80s, for: 30s, fault: kill, target: { node: controller-1 } }
  - { at: 120s, for: 20s, fault: kill, target: { node: broker-1 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  during_fault:
    # A session (9 s) and a few writes of 1.5 s.
    produce_unavailability: { per_partition: "max<=15s" }
    produce_errors: { count: "==0" }
  after_heal:
    in_sync_replicas: { reach: 100%, within: 90s }
    consumer_lag: { reach: baseline, within: 90s }
  thresholds:
    produce_latency: ["p99<50ms"]
  minimums: { acked: 15000 }
