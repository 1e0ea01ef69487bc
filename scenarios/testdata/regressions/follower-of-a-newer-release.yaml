# Rule: Requests between brokers use versions that the oldest release, or metadata.version, supports.
name: follower-of-a-newer-release
description: Brokers that have been upgraded fetch from those that have not.
seed: 1
duration: 60s
settle: 30s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 3, config: { windtunnel.kafka.release: 3.6, min.insync.replicas: 2 } }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 20/s }
timeline:
  - { at: 5s, operator: upgrade, software: 4.4 }
  - { at: 40s, operator: upgrade, release_version: 4.4 }
expect:
  safety: [no_lost_acks]
