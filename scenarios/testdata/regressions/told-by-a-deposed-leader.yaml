# Rule: Offsets are committed with their leader epoch, also in transactions, so that a consumer does not validate them
# against a deposed leader.
name: told-by-a-deposed-leader
description: "A consumer is given a partition whose leader, for all that it knows, is one that was cut off and has not heard of its end."
seed: 3
duration: 70s
settle: 10s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers: { per_zone: 1, config: { min.insync.replicas: 2 } }
topics:
  orders:   { partitions: 3, replication.factor: 3 }
  invoices: { partitions: 1, replication.factor: 3 }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 20/s, message_size: 100B, config: { request.timeout.ms: 5000 } }
  consumers:
    - { name: biller, group: billers, topic: orders, copy_to: invoices, config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false, session.timeout.ms: 6000, metadata.max.age.ms: 5000 } }
    - { name: novice, group: billers, topic: orders, copy_to: invoices, config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false } }
timeline:
  - { at: 10s, for: 50s, fault: partition, between: [[broker-1], [broker-2, broker-3, controller-1]] }
  - { at: 40s, fault: kill, target: { clients: biller } }
