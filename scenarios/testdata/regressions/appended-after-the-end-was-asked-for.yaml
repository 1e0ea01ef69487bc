# Rule: An abandoned request can be appended after the final read has requested the end offset, so that offset must be
# requested again.
name: appended-after-the-end-was-asked-for
description: "A thin link delivers batches that their producers have given up while the auditor reads the end."
seed: 4
duration: 20s
settle: 5s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers: { count: 1 }
  brokers: { per_zone: 1, config: { offsets.topic.replication.factor: 2 } }
  network: { cross_zone: { latency: 1ms, bandwidth: 1Mbit } }
topics:
  t1: { partitions: 2, replication.factor: 2, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: p1, count: 2, topic: t1, executor: constant-arrival-rate, rate: 200/s, message_size: 1kB, config: { request.timeout.ms: 2000, delivery.timeout.ms: 4000 } }
  consumers:
    - { name: c1, group: g1, topic: t1, config: { auto.offset.reset: earliest } }
