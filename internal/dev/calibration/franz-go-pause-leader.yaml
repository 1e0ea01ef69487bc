name: franz-go-pause-leader
description: A leader is paused for 50 s.
duration: 65s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 1 }
  offsets_replicas: [[1, 2, 3]]
topics:
  orders-franz-go: { partitions: 3, replication.factor: 3, replicas: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, client: franz-go, topic: orders-franz-go, rate: 15/s, message_size: 256B, keys: uniform }
  consumers:
    - { name: billing, client: franz-go, group: billing-franz-go, count: 2, topic: orders-franz-go, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 5s, for: 50s, fault: pause, target: { node: broker-3 } }
