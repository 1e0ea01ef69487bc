name: flush-ms
description: A topic with flush.ms=100 and nothing else; all power fails.
duration: 40s
settle: 20s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2, flush.ms: 100 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 100/s }
timeline:
  - { at: 20s, for: 5s, fault: power_loss, target: all }
expect:
  loss: predicted
  thresholds: { lost_records: "<=20" }
