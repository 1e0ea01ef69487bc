name: restart-coordinator
description: A group coordinator, which is also a follower, gets SIGTERM and is started again at once.
duration: 25s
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
  consumers:
    - name: billing
      group: billing
      count: 2
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false }
timeline:
  - { at: 4s, operator: restart, target: { coordinator_of: billing } }
