# Rule: A group's progress is measured from the log start offset, because retention may have deleted everything before
# it started.
name: nothing-left-to-read
description: "A group that begins when retention has removed every record is owed none of them."
seed: 0x229
duration: 30s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.replication.factor: 1, log.retention.check.interval.ms: 1000, log.initial.task.delay.ms: 1000 }
topics:
  t1: { partitions: 1, replication.factor: 1, config: { retention.ms: 2000, segment.ms: 1000 } }
workload:
  producers:
    - { name: p1, topic: t1, executor: shared-iterations, records: 100, message_size: 1kB }
  consumers:
    - { name: c1, group: g1, topic: t1, start_at: 20s, config: { auto.offset.reset: earliest } }
