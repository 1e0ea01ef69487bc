name: retention-while-away
duration: 12m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  events: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2, retention.ms: 120000, segment.ms: 60000 } }
workload:
  producers:
    - { name: app, topic: events, executor: constant-arrival-rate, rate: 20/s, for: 9m }
  consumers:
    - { name: bridge, group: bridge, topic: events, pauses: [{ at: 1m, for: 9m }] }
