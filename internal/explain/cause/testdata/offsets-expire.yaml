name: offsets-expire
duration: 4m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { offsets.retention.minutes: 1, offsets.retention.check.interval.ms: 10s } }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers: [{ name: shop, topic: orders, rate: 10/s }]
  consumers:
    - { name: batch, group: batch, topic: orders, pauses: [{ at: 1m, for: 2m }], config: { auto.offset.reset: earliest } }
expect:
  thresholds: { duplicate_ratio: "<1%" }
