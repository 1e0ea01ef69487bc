name: bug
description: A broker with a known bug stores retried batches twice.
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
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s, message_size: 200B, config: { acks: all, request.timeout.ms: 1000 } }
  consumers:
    - { name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest } }
known_bugs: [idem-no-sequence-check]
timeline:
  - { at: 20s, for: 5s, fault: pause, target: { leader_of: orders/0 } }
