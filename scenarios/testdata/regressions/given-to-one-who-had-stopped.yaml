# Rule: A broker that stops without a controlled shutdown can get new replicas for one more session, so a decommission
# brings it back to move them.
name: given-to-one-who-had-stopped
description: "A decommissioned broker stops without a controlled shutdown, and is given a new topic before it is missed."
seed: 1
duration: 40s
settle: 20s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 2, config: { controlled.shutdown.enable: false, offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 3 } }
topics:
  t1: { partitions: 2, replication.factor: 1, config: { min.insync.replicas: 1 } }
workload:
  producers:
    - { name: p1, topic: t1, executor: constant-arrival-rate, rate: 20/s, message_size: 100B }
  consumers:
    - { name: c1, group: g1, topic: t1, start_at: 8s, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 5s, operator: decommission, target: { node: broker-2 } }
