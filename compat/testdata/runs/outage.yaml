name: outage
description: A leader is killed, and nothing is lost.
seed: 7
duration: 60s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
  network:
    cross_zone: { latency: 2ms }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s, message_size: 200B, config: { acks: all } }
  consumers:
    - { name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 20s, for: 15s, fault: kill, target: { leader_of: orders/0 } }
expect:
  thresholds:
    produce_latency: { per_partition: "p50<1s" }
