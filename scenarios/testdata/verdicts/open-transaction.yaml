name: open-transaction
duration: 20m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  events: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: job, topic: events, executor: constant-arrival-rate, rate: 10/s, transaction: { every: 10s }, config: { transaction.timeout.ms: 900000 } }
    - { name: other, topic: events, executor: constant-arrival-rate, rate: 10/s }
  consumers:
    - { name: sink, group: sink, topic: events, config: { isolation.level: read_committed, auto.offset.reset: earliest } }
timeline:
  - { at: 65s, fault: kill, target: { clients: [job] } }
expect:
  during_fault: { fetch_unavailability: "max<=90s" }
