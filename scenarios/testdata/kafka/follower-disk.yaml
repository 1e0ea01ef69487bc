name: follower-disk
description: One of a broker's two disks fails, and writes wait for the followers that it held.
duration: 30s
settle: 20s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers: { per_zone: 1, config: { min.insync.replicas: 2 } }
  disks: { count: 2 }
topics:
  orders: { partitions: 6, replication.factor: 3 }
workload:
  producers:
    - { name: checkout, topic: orders, rate: 20/s, keys: uniform }
timeline:
  - { at: 3s, for: 10s, fault: disk, target: { node: broker-2, disk: 1 }, error: 100% }
expect:
  thresholds: { produce_unavailability: { per_partition: "max<=5s" } }
