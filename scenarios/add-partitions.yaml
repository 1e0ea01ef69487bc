name: add-partitions
description: A topic grows from 6 to 12 partitions under load, and to 18 while a broker is down.
seed: 1
runs: 100
duration: 3m
settle: 60s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 2
    config: { broker.session.timeout.ms: 9000 }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us, bandwidth: 5Gbit }
  disks: { write_latency: 200us }

topics:
  orders:
    partitions: 6
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: checkout
      count: 3
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 200/s
      message_size: 256B
      keys: { distribution: uniform, cardinality: 10000 }
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000, metadata.max.age.ms: 10000 }
  consumers:
    - name: billing
      group: billing
      count: 6
      topic: orders
      processing_time: 100us
      # Records reach a new partition before its consumer does, so latest would skip them.
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000, metadata.max.age.ms: 10000 }

timeline:
  - { at: 40s, operator: add_partitions, topic: orders, partitions: 12 }
  - { at: 80s, for: 30s, fault: kill, target: { leader_of: orders/11 } }
  - { at: 95s, operator: add_partitions, topic: orders, partitions: 18 }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind, single_owner, all_read]
  during_fault:
    produce_unavailability: { per_partition: "max<=15s" }
    produce_errors: { count: "==0" }
  after_heal:
    in_sync_replicas: { reach: 100%, within: 60s }
    stable_groups: { reach: 100%, within: 45s }
  thresholds:
    produce_latency: "p99<50ms"
    fetch_unavailability: { per_partition: "max<=15s" }
  minimums: { acked: 30000, rebalances: 2 }
