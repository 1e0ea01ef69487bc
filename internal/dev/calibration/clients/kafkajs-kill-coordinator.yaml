name: kafkajs-kill-coordinator
description: The group's coordinator, which leads no partition of the topic, is killed for 25 s.
duration: 40s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 1 }
  offsets_replicas: [[1, 2, 3]]
topics:
  orders-kafkajs: { partitions: 3, replication.factor: 3, replicas: [[2, 1, 3], [2, 3, 1], [3, 1, 2]], config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, client: kafkajs, topic: orders-kafkajs, rate: 15/s, message_size: 256B, keys: uniform }
  consumers:
    - { name: billing, client: kafkajs, group: billing-kafkajs, count: 2, topic: orders-kafkajs, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 5s, for: 25s, fault: kill, target: { node: broker-1 } }
