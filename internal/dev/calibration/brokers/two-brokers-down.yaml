name: two-brokers-down
description: Two of three brokers are killed, for longer than the delivery time-out.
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
      config: { request.timeout.ms: 5000, delivery.timeout.ms: 10000 }
  consumers:
    - name: billing
      group: billing
      count: 2
      topic: orders
      config: { auto.offset.reset: earliest }
timeline:
  - { at: 4s, for: 16s, fault: kill, target: { nodes: [broker-2, broker-3] } }
