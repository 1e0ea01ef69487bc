name: one-way-cut
description: The packets of a broker reach no other node, while it receives theirs.
duration: 35s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 3 }
topics:
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - name: shop
      topic: orders
      executor: constant-arrival-rate
      rate: 30/s
      message_size: 256B
      keys: { distribution: uniform }
      config: { request.timeout.ms: 10000 }
  consumers:
    - name: billing
      group: billing
      count: 2
      topic: orders
      config: { auto.offset.reset: earliest }
timeline:
  - { at: 4s, for: 18s, fault: partition, between: [[broker-3], [broker-1, broker-2, controller-1]], direction: from }
