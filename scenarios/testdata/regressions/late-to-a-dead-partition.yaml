# The only replica that may lead a partition is permanently down before a group has read it. The
# group gets no further there, and that is no fault of the cluster.
name: late-to-a-dead-partition
description: A group wants records of a partition that has no leader any more.
seed: 1
duration: 21s
cluster:
  behavior: windtunnel
  zones: [a, b, c, d]
  controllers: { count: 1 }
  brokers: { per_zone: 2, config: { broker.heartbeat.interval.ms: 500 } }
  disks: { flush: before_ack }
topics:
  t1: { partitions: 4, replication.factor: 2 }
  t2: { partitions: 7, replication.factor: 2 }
workload:
  producers:
    - { name: p1, topic: t2, executor: constant-vus, vus: 2 }
  consumers:
    - { name: c1, group: g1, topic: [t1, t2], start_at: 5s, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 4283ms, fault: power_loss, target: { node: broker-3 } }
  - { at: 3431ms, for: 4793ms, fault: zone_outage, target: { zone: c } }
