name: back-in-a-classic-group
description: "The only member that speaks the protocol of KIP-848 stands still, its group becomes a classic one without it, and it comes back: Java's does not survive the answer."
seed: 1
duration: 40s
settle: 30s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers:
    count: 3
    config: { group.consumer.min.session.timeout.ms: 6000, group.consumer.session.timeout.ms: 6000 }
topics:
  orders: { partitions: 4, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s, config: { acks: all } }
  consumers:
    - { name: old, group: readers, topic: orders, config: { auto.offset.reset: earliest } }
    - { name: new, group: readers, topic: orders, config: { auto.offset.reset: earliest, group.protocol: consumer } }
timeline:
  - { at: 10s, for: 10s, fault: pause, target: { clients: new } }
expect:
  safety: [no_lost_acks, no_offset_rewind, single_owner, all_read]
