name: short
description: A run with a small result, for the recorded shards.
seed: 7
duration: 20s
cluster: { zones: 3, controllers: 3, brokers: 3 }
topics:
  orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 10/s }
  consumers:
    - { name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 5s, for: 2s, fault: kill, target: { leader_of: orders/0 } }
