name: commit-fails
description: A consumer that commits after each poll is cut off for longer than default.api.timeout.ms.
duration: 100s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 20/s }
  consumers:
    - { name: billing, group: billing, topic: orders, processing_time: 49ms, config: { enable.auto.commit: false, auto.offset.reset: earliest } }
timeline:
  - { at: 10s, for: 70s, fault: partition, shape: isolate, target: { clients: billing } }
