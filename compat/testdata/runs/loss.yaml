name: loss
description: With acks=1, an isolated leader loses acknowledged records.
seed: 7
duration: 60s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
  network:
    cross_zone: { latency: 2ms }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s, message_size: 200B, config: { acks: 1 } }
  consumers:
    - { name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 10s, for: 25s, fault: partition, between: [[broker-1], [broker-2, broker-3, controller-1, controller-2, controller-3]] }
expect:
  loss: some
