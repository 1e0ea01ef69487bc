# Clocks jump by a month, so retention deletes fresh records on one broker after another. The final read must still decide.
name: clock-jumps
duration: 1m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { log.retention.check.interval.ms: 5000 } }
topics:
  t: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2, segment.ms: 5000 } }
workload:
  producers:
    - { name: p, topic: t, executor: constant-arrival-rate, rate: 20/s }
  consumers:
    - { name: c, group: c, topic: t, start_at: 50s, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 10s, fault: clock, target: { leader_of: t/0 }, bump: 720h }
  - { at: 25s, for: 15s, fault: kill, target: { leader_of: t/0 } }
  - { at: 45s, fault: clock, target: all, bump: 720h }
