# Rule: The ownership checker counts only acknowledged commits when it decides whether a group can be forgotten and
# restart its generations.
name: a-group-that-keeps-nothing
description: "A group is cut off from its coordinator before it has committed anything, and forgotten."
seed: 29
duration: 25s
settle: 40s
cluster:
  behavior: windtunnel
  zones: [a, b, c, d]
  controllers: { count: 3 }
  brokers:
    per_zone: 1
    config:
      offsets.retention.minutes: 1
      offsets.retention.check.interval.ms: 5000
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 7000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 1750
topics:
  t1: { partitions: 8, replication.factor: 1, config: { min.insync.replicas: 1 } }
workload:
  producers:
    - { name: p1, topic: t1, executor: constant-arrival-rate, rate: 10/s, message_size: 32B, start_at: 10s }
  consumers:
    - name: c1
      group: g1
      count: 3
      topic: t1
      config: { group.protocol: consumer, enable.auto.commit: false, auto.offset.reset: earliest, max.poll.interval.ms: 8000 }
timeline:
  - { at: 3s, for: 16s, fault: partition, shape: majority }
