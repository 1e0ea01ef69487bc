name: batch-above-buffer
description: batch.size is larger than buffer.memory.
duration: 5s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 10/s, message_size: 100B, config: { buffer.memory: 65536, batch.size: 131072 } }
expect:
  thresholds: { produce_errors: { count: "==0" } }
