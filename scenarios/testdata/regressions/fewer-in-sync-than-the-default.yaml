# Rule: __transaction_state and __share_group_state have their own min.insync.replicas, which can be below the brokers'
# default.
name: fewer-in-sync-than-the-default
description: "The log of the share coordinators may have fewer replicas in sync than other topics need."
seed: 2
duration: 1m30s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { share.coordinator.state.topic.num.partitions: 3, share.coordinator.state.topic.min.isr: 1, min.insync.replicas: 2 }
topics:
  orders: { partitions: 4, replication.factor: 3, config: { min.insync.replicas: 2 } }
groups:
  work: { config: { share.auto.offset.reset: earliest } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 300/s }
  consumers:
    - { name: work, group: work, topic: orders, share: true, count: 4 }
timeline:
  - { at: 15s, for: 60s, fault: kill, target: { zone: a } }
  - { at: 30s, for: 20s, fault: power_loss, target: { zone: b } }
