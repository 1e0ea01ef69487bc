name: restored-backup
description: A broker dies and comes back with a copy of its disk that is half a minute old; then the two others die in turn.
seed: 1
runs: 100
duration: 8m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { broker.session.timeout.ms: 9000, min.insync.replicas: 2 }
  network:
    same_zone: { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }
topics:
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - name: shop
      count: 3
      topic: orders
      executor: constant-arrival-rate
      rate: 100/s
      message_size: 200B
      config: { acks: all, request.timeout.ms: 5000 }
  consumers:
    - name: billing
      group: billing
      count: 3
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }
timeline:
  - { at: 1m, for: 20s, fault: kill, target: { node: broker-2 } }
  - { at: 1m10s, operator: restore_backup, target: { node: broker-2 }, age: 30s }
  # The broker must fetch what it lacks before it may lead.
  - { at: 3m30s, for: 20s, fault: kill, target: { node: broker-1 } }
  - { at: 6m, for: 20s, fault: kill, target: { node: broker-3 } }
expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  during_fault:
    produce_errors: { count: "==0" }
  after_heal:
    in_sync_replicas: { reach: 100%, within: 1m }
    consumer_lag: { reach: baseline, within: 1m }
