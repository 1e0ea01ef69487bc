name: admin-storm
description: Topics are created and deleted twenty times a second under load, while brokers and the active controller die.
seed: 1
runs: 100
duration: 150s
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 2, config: { min.insync.replicas: 2 } }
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
      rate: 150/s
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
  - { at: 20s, for: 80s, operator: admin_storm, rate: 20/s, partitions: 6, names: 40 }
  - { at: 40s, for: 15s, fault: kill, target: { leader_of: orders/0 } }
  # This broker returns before it is fenced, with logs of topics that have since been recreated under the same names.
  - { at: 57s, for: 4s, fault: kill, target: { leader_of: orders/2 } }
  - { at: 70s, for: 15s, fault: kill, target: active_controller }
  # This broker returns after the storm, with logs of topics that no longer exist.
  - { at: 95s, for: 25s, fault: kill, target: { leader_of: orders/1 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  during_fault:
    produce_unavailability: { per_partition: "max<=15s" }
    produce_errors: { count: "==0" }
    admin_unavailability: "max<=8s"
  after_heal:
    in_sync_replicas: { reach: 100%, within: 90s }
    consumer_lag: { reach: baseline, within: 90s }
  thresholds:
    produce_errors: { count: "==0" }
    produce_latency: ["p99<100ms"]
  minimums: { acked: 18000, elections: 1 }
