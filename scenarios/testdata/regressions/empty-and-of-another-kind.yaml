name: empty-and-of-another-kind
description: "A classic group becomes empty after some generations. KIP-848 members then turn it into a consumer group, whose epochs start again."
seed: 1
duration: 30s
settle: 30s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 3 }
topics:
  orders: { partitions: 4, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s, config: { acks: all } }
  consumers:
    - { name: old, group: readers, topic: orders, stop_at: 15s, config: { auto.offset.reset: earliest } }
    - { name: restless, group: readers, topic: orders, stop_at: 15s, pauses: [{ at: 2s, for: 1s }, { at: 5s, for: 1s }, { at: 8s, for: 1s }], config: { auto.offset.reset: earliest } }
    - { name: new, group: readers, count: 2, topic: orders, start_at: 20s, config: { auto.offset.reset: earliest, group.protocol: consumer } }
timeline: []
expect:
  safety: [no_lost_acks, no_offset_rewind, single_owner, all_read]
