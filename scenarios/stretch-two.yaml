name: stretch-two
description: Two zones hold two replicas each, and the zone with two of the three voters is lost.
seed: 1
runs: 100
duration: 5m
cluster:
  zones: [a, b]
  controllers: { nodes: [a, a, b] }
  brokers:
    nodes: [a, a, b, b]
    config: { broker.session.timeout.ms: 9000, min.insync.replicas: 2, offsets.topic.replication.factor: 4 }
  network:
    same_zone: { latency: 300us, jitter: 100us }
    cross_zone: { latency: 3ms, jitter: 1ms }
topics:
  # Three in-sync replicas are more than one zone holds, so every acknowledged record is in both zones.
  orders: { partitions: 6, replication.factor: 4, config: { min.insync.replicas: 3 } }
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
      count: 2
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }
timeline:
  - { at: 1m, for: 1m, fault: zone_outage, target: { zone: a }, mode: power_loss }
expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas]
  after_heal:
    in_sync_replicas: { reach: 100%, within: 2m }
    consumer_lag: { reach: baseline, within: 1m }
