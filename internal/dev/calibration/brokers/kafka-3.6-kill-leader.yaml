name: kafka-3.6-kill-leader
description: A leader is killed, and started again after its session has expired.
duration: 28s
cluster:
  release: "3.6"
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 1 }
  offsets_replicas: [[1, 2, 3]]
topics:
  orders: { partitions: 3, replication.factor: 3, replicas: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, rate: 15/s, message_size: 256B, keys: uniform }
  consumers:
    - { name: billing, group: billing, count: 2, topic: orders, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 4s, for: 14s, fault: kill, target: { node: broker-3 } }
