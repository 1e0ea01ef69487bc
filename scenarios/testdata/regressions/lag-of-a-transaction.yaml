# Rule: Records of a transaction that is still open do not count as lag.
name: lag-of-a-transaction
description: "Readers of committed records lack what an open transaction holds."
seed: 3
duration: 2m30s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { min.insync.replicas: 2 } }
  disks: { flush: before_ack }
topics:
  payments: { partitions: 3, replication.factor: 3 }
workload:
  producers:
    - { name: pay, count: 2, topic: payments, executor: constant-arrival-rate, rate: 40/s, message_size: 200B, transaction: { every: 200ms } }
  consumers:
    - { name: ledger, group: ledger, topic: payments, config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false } }
timeline:
  - { at: 60s, for: 10s, fault: power_loss, target: all }
  - { at: 75s, for: 10s, fault: power_loss, target: all }
expect:
  after_heal: { consumer_lag: { reach: baseline, within: 1m } }
