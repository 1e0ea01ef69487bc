name: halt
description: A full disk halts a broker, and a paused consumer skips deleted records.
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
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s, message_size: 200B, config: { acks: all } }
  consumers:
    - { name: billing, group: billing, topic: orders, pauses: [{ at: 30s, for: 20s }], config: { auto.offset.reset: earliest } }
timeline:
  - { at: 10s, for: 8s, fault: disk, target: { node: broker-2 }, full: true }
  - { at: 45s, operator: delete_records, partition: orders/0 }
