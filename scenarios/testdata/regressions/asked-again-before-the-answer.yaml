# Rule: An end offset is compared with what had been acknowledged when its own request was sent, not a later one.
name: asked-again-before-the-answer
description: "A thin link answers the auditor's question when it has asked the next one."
seed: 2
duration: 10s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers: { count: 1 }
  brokers: { per_zone: 1 }
  network: { cross_zone: { latency: 1ms, bandwidth: 500kbit } }
topics:
  t1: { partitions: 2, replication.factor: 2, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: p1, count: 2, topic: t1, executor: constant-arrival-rate, rate: 100/s, message_size: 1kB }
