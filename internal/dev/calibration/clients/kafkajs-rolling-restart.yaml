name: kafkajs-rolling-restart
description: Each broker is restarted once the one before is in sync.
duration: 55s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 1 }
  offsets_replicas: [[1, 2, 3]]
topics:
  orders-kafkajs: { partitions: 3, replication.factor: 3, replicas: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, client: kafkajs, topic: orders-kafkajs, rate: 15/s, message_size: 256B, keys: uniform }
  consumers:
    - { name: billing, client: kafkajs, group: billing-kafkajs, count: 2, topic: orders-kafkajs, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 2s, operator: rolling_restart, target: { nodes: [broker-1, broker-2, broker-3] } }
