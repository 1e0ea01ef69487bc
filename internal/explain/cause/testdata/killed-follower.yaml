name: my-first
duration: 40s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s }
  consumers:
    - { name: billing, group: billing, topic: orders }
timeline:
  - { at: 20s, for: 15s, fault: kill, target: { leader_of: orders/0 } }
expect:
  thresholds: { produce_latency: "p99<50ms" }
  during_fault: { produce_unavailability: { per_partition: "max<=5s" } }
