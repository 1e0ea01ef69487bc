name: replay
description: Replays the trace that a release has recorded.
duration: 130s
cluster: { zones: 3, controllers: 3, brokers: 3 }
topics:
  orders: { partitions: 2, replication.factor: 3 }
workload:
  producers:
    - { name: shop, executor: replay, trace: orders.trace }
expect:
  thresholds:
    produce_latency: { per_partition: "p50<1s" }
