name: broken
duration: 30s
settle: 5s
cluster:
  zones: [a]
  controllers: { count: 3 }
  brokers: { count: 3 }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 20/s, config: { acks: all } }
  consumers:
    - { name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 5s, for: 5s, fault: kill, target: { node: broker-1 } }
expect:
  safety: [no_lost_acks]
  during_fault: { cross_zone_bytes: { total: "<1GiB" } }
  thresholds:
    produce_latency: "p99<1s"
