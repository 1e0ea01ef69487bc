# Rule: Each internal topic has its own bound on how many of its replicas the faults can hit.
name: offsets-of-a-single-copy
description: "What a group had committed is lost with the power of the two brokers in sync, beside a topic with one replica."
seed: 7
duration: 30s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { min.insync.replicas: 2 } }
topics:
  t1: { partitions: 3, replication.factor: 1, config: { min.insync.replicas: 1 } }
workload:
  producers:
    - { name: p1, topic: t1, executor: constant-arrival-rate, rate: 100/s }
  consumers:
    - { name: c1, group: g1, topic: t1, config: { enable.auto.commit: true, auto.commit.interval.ms: 100, auto.offset.reset: earliest } }
timeline:
  - { at: 1s, for: 20s, fault: kill, target: { node: broker-3 } }
  - { at: 16s, for: 2s, fault: power_loss, target: { nodes: [broker-1, broker-2] } }
expect: { loss: predicted }
