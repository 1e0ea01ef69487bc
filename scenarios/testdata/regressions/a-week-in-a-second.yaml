# A coordinator's clock jumps by more than offsets.retention.minutes while a group is stopped:
# the group's committed offsets expire, and it falls back to auto.offset.reset.
name: a-week-in-a-second
description: The clock of a group's coordinator is set forward by eight days while the group is stopped.
seed: 1
duration: 40s
settle: 20s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2, offsets.retention.check.interval.ms: 1000 }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2, message.timestamp.after.max.ms: 9223372036854775807 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 10/s, message_size: 100B }
  consumers:
    - { name: billing, group: billing, count: 2, topic: orders, pauses: [{ at: 10s, for: 10s }], config: { auto.offset.reset: earliest } }
timeline:
  - { at: 15s, fault: clock, bump: 192h, target: { coordinator_of: billing } }
