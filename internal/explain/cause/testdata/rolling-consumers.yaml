name: rolling-consumers
duration: 3m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  events: { partitions: 12, replication.factor: 3, config: { min.insync.replicas: 2 } }
defaults:
  consumers: { group: ingest, topic: events, processing_time: 20ms }
workload:
  producers: [{ name: app, topic: events, rate: 60/s, keys: uniform }]
  consumers:
    - { name: p1, pauses: [{ at: 30s, for: 10s }] }
    - { name: p2, pauses: [{ at: 45s, for: 10s }] }
    - { name: p3, pauses: [{ at: 60s, for: 10s }] }
    - { name: p4, pauses: [{ at: 75s, for: 10s }] }
expect:
  thresholds: { rebalances: "count<=2" }
