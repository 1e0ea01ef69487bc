name: kill-controller
description: The active controller is killed for good, and a leader a second later.
duration: 32s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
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
  consumers:
    - name: billing
      group: billing
      count: 2
      topic: orders
      config: { auto.offset.reset: earliest }
timeline:
  - { at: 4s, fault: kill, target: active_controller }
  - { at: 5s, for: 16s, fault: kill, target: { leader_of: orders/0 } }
