name: slow-disk
description: A broker returns from a power loss, and its slow disk bounds how fast it and a paused group catch up.
duration: 100s
cluster:
  zones: 3
  controllers: 3
  brokers: { count: 3, config: { min.insync.replicas: 2 } }
  disks: { bandwidth: 7MB/s, page_cache: 40MB, dirty_limit: 20MB }
topics:
  orders: { partitions: 6, replication.factor: 3 }
workload:
  producers:
    - { name: shop, count: 3, topic: orders, rate: 3000/s, message_size: 1KiB }
  consumers:
    - { name: billing, group: billing, count: 3, topic: orders, pauses: [{ at: 10s, for: 25s }], config: { auto.offset.reset: earliest } }
timeline:
  - { at: 10s, for: 25s, fault: power_loss, target: { node: broker-2 } }
