name: kill-recovery
description: A broker with 200 MB of unsynced log is killed and started after ten seconds.
duration: 40s
settle: 10s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 100/s, message_size: 100KiB, for: 20s }
timeline:
  - { at: 21s, for: 10s, fault: kill, target: { node: broker-1 } }
expect:
  after_heal: { in_sync_replicas: { reach: 100%, within: 3s } }
