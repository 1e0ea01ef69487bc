name: broken
duration: 30s
settle: 5s
cluster:
  zones: [a, b, c, d]
  controllers: { nodes: [a, b, c] }
  brokers: { nodes: [a, b, c] }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 20/s, config: { acks: all } }
  consumers:
    - { name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 5s, for: 5s, fault: zone_outage, target: { zone: d } }
expect:
  safety: [no_lost_acks]
  thresholds:
    produce_latency: "p99<1s"
