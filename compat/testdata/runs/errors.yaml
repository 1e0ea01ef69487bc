name: errors
description: The producer gives up while all brokers are down, which misses a threshold.
seed: 7
duration: 60s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
  network:
    cross_zone: { latency: 2ms }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s, message_size: 200B, config: { delivery.timeout.ms: 3000, request.timeout.ms: 2000, linger.ms: 0 } }
  consumers:
    - { name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 20s, for: 15s, fault: kill, target: { nodes: [broker-1, broker-2, broker-3] } }
expect:
  during_fault:
    produce_errors: { count: "==0" }
