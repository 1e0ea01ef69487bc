name: kafka-3.6-last-isr-member
description: The last in-sync replica is killed as its followers return. Without eligible leader replicas the partition waits for it.
duration: 50s
cluster:
  release: "3.6"
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 1, offsets.topic.replication.factor: 1 }
  offsets_replicas: [[1]]
topics:
  orders: { partitions: 1, replication.factor: 3, replicas: [[2, 3, 1]], config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, rate: 15/s, message_size: 256B, keys: uniform }
  consumers:
    - { name: billing, group: billing, count: 1, topic: orders, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 2s, for: 14s, fault: pause, target: { nodes: [broker-1, broker-3] } }
  - { at: 15s, for: 22s, fault: kill, target: { node: broker-2 } }
