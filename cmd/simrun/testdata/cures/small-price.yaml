name: s4-txn-orphan
description: One of two transactional producers dies for good, and its open transaction blocks read_committed consumers.
duration: 90s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3 }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, count: 2, topic: orders, rate: 40/s, message_size: 300B, keys: uniform, transaction: { every: 2s }, config: { transaction.timeout.ms: 45000, linger.ms: 10 } }
  consumers:
    - { name: billing, client: librdkafka, group: billing, topic: orders, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 11s, fault: kill, target: { clients: shop-1 } }
expect:
  during_fault:
    fetch_unavailability: "max<=25s"
