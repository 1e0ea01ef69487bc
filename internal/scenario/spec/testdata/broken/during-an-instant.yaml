name: broken
duration: 30s
settle: 5s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 20/s, config: { acks: all } }
  consumers:
    - { name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 5s, fault: reset_connections, target: brokers }
expect:
  safety: [no_lost_acks]
  during_fault: { produce_errors: "==0" }
  thresholds:
    produce_latency: "p99<1s"
