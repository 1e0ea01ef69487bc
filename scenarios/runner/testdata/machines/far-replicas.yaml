name: far-replicas
description: Three regions 30 ms apart replicate 12 MB/s with acks=all.
duration: 15s
cluster:
  behavior: apache-kafka
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
  network: { cross_zone: { latency: 30ms } }
topics:
  orders: { partitions: 12, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, count: 24, topic: orders, executor: constant-arrival-rate, rate: 1200/s, message_size: 10KiB, config: { batch.size: 131072, linger.ms: 20 } }
expect:
  thresholds: { produce_latency: "p99<1s" }
