# Rule: A share group may skip new records that reuse the offsets of lost records it had already acknowledged.
name: done-with-what-was-lost
description: "All power fails: a share group has been done with records that are lost, and passes over those that take their offsets."
seed: 3
duration: 1m30s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { share.coordinator.state.topic.num.partitions: 3, share.coordinator.state.topic.min.isr: 1 }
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
  - { at: 5s, for: 10s, fault: power_loss, target: all }
  - { at: 50s, for: 15s, fault: power_loss, target: all }
