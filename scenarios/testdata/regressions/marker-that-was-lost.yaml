# Rule: When a trailing transaction marker is lost, another record can take its offset without any replica diverging.
name: marker-that-was-lost
description: "Every broker loses power when the last that readers have seen is the end of a transaction; another record gets its offset."
seed: 1
duration: 12s
settle: 30s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers: { per_zone: 1, config: { transaction.state.log.min.isr: 1 } }
topics:
  orders: { partitions: 6, replication.factor: 3, config: { flush.messages: 3 } }
workload:
  producers:
    - { name: shop, count: 2, topic: orders, executor: constant-arrival-rate, rate: 60/s, transaction: { every: 100ms }, config: { acks: all, request.timeout.ms: 2000 } }
  consumers:
    - { name: reader, group: readers, topic: orders, config: { auto.offset.reset: earliest, enable.auto.commit: false } }
timeline:
  - { at: 4s, for: 1s, fault: power_loss, target: all }
expect: { loss: predicted }
