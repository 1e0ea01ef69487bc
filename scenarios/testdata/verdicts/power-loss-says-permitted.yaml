name: my-first
duration: 1m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 100/s }
  consumers:
    - { name: billing, group: billing, topic: orders }
timeline:
  - { at: 20s, for: 15s, fault: power_loss, target: all }
expect:
  thresholds: { produce_latency: "p99<50ms" }
  during_fault: { produce_unavailability: { per_partition: "max<=10s" } }
