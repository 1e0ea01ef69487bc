name: disks
description: One disk after the other is slow, full, failing, lost and damaged.
duration: 110s
settle: 20s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers: { per_zone: 1, start_time: 2s, config: { min.insync.replicas: 2 } }
topics:
  orders: { partitions: 3, replication.factor: 3 }
workload:
  producers:
    - { name: checkout, topic: orders, rate: 10/s, keys: uniform }
timeline:
  - { at: 2s, for: 6s, fault: disk, target: { node: broker-1 }, latency: 700ms }
  - { at: 15s, for: 4s, fault: disk, target: { node: broker-2 }, full: true }
  - { at: 45s, for: 4s, fault: disk, target: { node: broker-3 }, error: 100% }
  - { at: 79s, for: 3s, fault: kill, target: { node: broker-1 } }
  - { at: 80s, fault: disk, target: { node: broker-1 }, lose: true }
