name: transactions
description: One transaction in five is aborted.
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
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s, message_size: 200B, transaction: { every: 500ms, abort: 20% } }
  consumers:
    - { name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest, isolation.level: read_committed } }
