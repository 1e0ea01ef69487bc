name: catch-up
description: After a zone outage the replicas and a busy group catch up over interfaces with little headroom.
duration: 100s
cluster:
  zones: 3
  controllers: 3
  brokers: { count: 3, config: { min.insync.replicas: 2 } }
  network: { interface: 8MB/s }
topics:
  orders: { partitions: 6, replication.factor: 3 }
workload:
  producers:
    - { name: shop, count: 3, topic: orders, rate: 3000/s, message_size: 1KiB }
  consumers:
    - { name: billing, group: billing, count: 2, zone: a, topic: orders, processing_time: 400us, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 10s, for: 25s, fault: zone_outage, target: { zone: b } }
