name: kill-transactional-producer
description: A producer is killed within a transaction, which its successor aborts.
duration: 22s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3 }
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
      transaction: { every: 2s }
  consumers:
    - name: billing
      group: billing
      count: 2
      topic: orders
      config: { auto.offset.reset: earliest, isolation.level: read_committed }
timeline:
  - { at: 5s, for: 10s, fault: kill, target: { clients: shop-1 } }
