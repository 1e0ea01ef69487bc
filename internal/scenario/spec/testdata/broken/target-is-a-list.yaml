name: target-is-a-list
duration: 1m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 3, replication.factor: 3 }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 100/s }
timeline:
  - { at: 10s, for: 10s, fault: kill, target: [broker-1, broker-2] }
