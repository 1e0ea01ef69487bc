name: upgrade
description: The brokers get new software and new addresses, while a clock drifts and old records are deleted.
duration: 80s
settle: 20s
cluster:
  release: "3.9"
  zones: [a, b, c]
  network: { dns_cache: 1s }
  controllers: { count: 1, start_time: 1s }
  brokers:
    per_zone: 1
    start_time: 2s
    config: { min.insync.replicas: 2, offsets.topic.num.partitions: 3, log.retention.check.interval.ms: 2000 }
topics:
  orders: { partitions: 2, replication.factor: 3, config: { retention.ms: 20000, segment.ms: 5000 } }
workload:
  producers:
    - { name: checkout, topic: orders, rate: 10/s, keys: uniform }
  consumers:
    - { name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 1s, for: 20s, fault: clock, target: { node: broker-1 }, drift: 100ms }
  - { at: 3s, operator: delete_records, partition: orders/0, offset: 3 }
  - { at: 5s, operator: upgrade, software: "4.0" }
  - { at: 60s, operator: restart, target: { node: broker-2 }, change_ip: true }
