name: name-service
description: DNS in one zone stops responding for a minute, during which a broker gets a new address.
seed: 1
runs: 100
duration: 4m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2 }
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
      keys: { distribution: uniform, cardinality: 1000 }
      config: { acks: all, request.timeout.ms: 5000 }
  consumers:
    - name: billing
      group: billing
      count: 3
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }
timeline:
  # Open connections need no DNS, so nothing happens until one breaks.
  - { at: 1m, for: 1m, fault: dns, target: { zone: a }, fail: true }
  - { at: 1m20s, fault: dns, target: { node: broker-2 }, change_ip: true }
expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  during_fault:
    produce_errors: { count: "==0" }
  after_heal:
    in_sync_replicas: { reach: 100%, within: 1m }
    consumer_lag: { reach: baseline, within: 1m }
  thresholds:
    produce_errors: { count: "==0" }
