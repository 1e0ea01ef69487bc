# Rule: A partition below min.insync.replicas accepts no marker, so its transaction need not end.
name: transaction-without-replicas
description: "A broker dies permanently and leaves a partition with one replica, so an open transaction there never gets its marker."
seed: 2
duration: 20s
settle: 30s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 3, replication.factor: 2, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s, transaction: { every: 500ms }, config: { acks: all, delivery.timeout.ms: 10000, request.timeout.ms: 3000 } }
  consumers:
    - { name: reader, group: readers, topic: orders, config: { auto.offset.reset: earliest, enable.auto.commit: false, isolation.level: read_committed } }
timeline:
  - { at: 5s, fault: kill, target: { node: broker-2 } }
expect: { loss: predicted }
