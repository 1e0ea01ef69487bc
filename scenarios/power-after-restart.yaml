# Unsynced writes survive a process restart but not a power loss, so a starting broker must not treat them as durable.
# This broker loses power a few seconds after each start.
name: power-after-restart
description: A broker is shut down cleanly and later killed; each time it restarts and loses power before the kernel has flushed its writes.
seed: 1
runs: 100
duration: 2m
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
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2, segment.ms: 4000 } }
workload:
  producers:
    - name: shop
      count: 3
      topic: orders
      executor: constant-arrival-rate
      rate: 100/s
      message_size: 200B
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - name: billing
      group: billing
      count: 3
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }
timeline:
  - { at: 10s, operator: restart, target: { node: broker-1 } }
  - { at: 20s, for: 5s, fault: power_loss, target: { node: broker-1 } }
  - { at: 60s, for: 2s, fault: kill, target: { node: broker-1 } }
  - { at: 75s, for: 5s, fault: power_loss, target: { node: broker-1 } }
expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  during_fault:
    produce_errors: { count: "==0" }
  after_heal:
    in_sync_replicas: { reach: 100%, within: 1m }
    consumer_lag: { reach: baseline, within: 1m }
