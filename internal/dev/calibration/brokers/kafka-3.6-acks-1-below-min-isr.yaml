name: kafka-3.6-acks-1-below-min-isr
description: With acks=1, a follower is paused and the ISR falls below min.insync.replicas. The high watermark still advances.
duration: 36s
cluster:
  release: "3.6"
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 1, offsets.topic.replication.factor: 1 }
  offsets_replicas: [[1]]
topics:
  orders: { partitions: 1, replication.factor: 2, replicas: [[2, 3]], config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, rate: 15/s, message_size: 256B, keys: uniform, config: { acks: 1 } }
  consumers:
    - { name: billing, group: billing, count: 1, topic: orders, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 3s, for: 28s, fault: pause, target: { node: broker-3 } }
