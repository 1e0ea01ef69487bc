name: broken
duration: 30s
settle: 5s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 20/s, config: { acks: all } }
  consumers:
    - { name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest } }
expect:
  recovery: 5s
