name: mixed
duration: 1m
cluster: { zones: [a, b, c], controllers: { per_zone: 1 }, brokers: { per_zone: 1, config: { min.insync.replicas: 2 } } }
topics:
  payments: { partitions: 3, replication.factor: 3 }
  clicks: { partitions: 3, replication.factor: 3 }
workload:
  producers:
    - { name: bank, topic: payments, executor: constant-arrival-rate, rate: 10/s }
    - { name: web, topic: clicks, executor: constant-arrival-rate, rate: 10/s, config: { acks: 1 } }
expect:
  safety: [no_lost_acks]
