# Twenty seconds is longer than broker.session.timeout.ms, so the controller fences the broker while it still believes
# that it leads. None of its late responses may count.
name: broker-pause
description: The leader of orders/0 is paused for twenty seconds, is replaced, and resumes as a zombie.
seed: 1
runs: 100
duration: 180s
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
  - { at: 30s, for: 20s, fault: pause, target: { leader_of: orders/0 } }
  - { at: 80s, for: 20s, fault: pause, target: { leader_of: orders/1 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  during_fault:
    produce_unavailability: { per_partition: "max<=15s" }
    produce_errors: { count: "==0" }
  after_heal:
    in_sync_replicas: { reach: 100%, within: 90s }
    consumer_lag: { reach: baseline, within: 90s }
  thresholds:
    produce_errors: { count: "==0" }
    produce_latency: ["p99<100ms"]
  minimums: { acked: 15000, elections: 2 }
