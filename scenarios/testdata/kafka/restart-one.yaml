name: restart-one
description: One broker gets SIGTERM and is started again at once.
duration: 40s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 100/s }
timeline:
  - { at: 10s, operator: restart, target: { node: broker-1 } }
expect:
  during_fault: { under_replicated_time: "max<=5s" }
