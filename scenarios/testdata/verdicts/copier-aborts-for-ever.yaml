# With some seeds the copier's output is led by a broker whose clock is days behind, and which refuses every record. The copier
# then writes abort markers for ever, so the end of that partition keeps moving during the final read.
name: copier-aborts-for-ever
duration: 70s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    count: 3
    config: { min.insync.replicas: 2, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, log.cleaner.backoff.ms: 500, share.coordinator.state.topic.num.partitions: 3, log.retention.check.interval.ms: 2000, offsets.retention.check.interval.ms: 2000, producer.id.expiration.check.interval.ms: 2000 }
  disks: { flush: before_ack }
topics:
  t: { partitions: 2, replication.factor: 3, config: { min.insync.replicas: 2, segment.ms: 3000 } }
  o: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }
  k: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2, cleanup.policy: compact, min.cleanable.dirty.ratio: 0.1, segment.ms: 3000, delete.retention.ms: 60000 } }
groups:
  s: { config: { share.auto.offset.reset: earliest, share.record.lock.duration.ms: 15000 } }
workload:
  producers:
    - { name: p, topic: t, executor: constant-arrival-rate, rate: 10/s, message_size: 64B, transaction: { every: 900ms, abort: 25% }, config: { request.timeout.ms: 5000 } }
    - { name: k, topic: k, executor: constant-arrival-rate, rate: 5/s, message_size: 64B, keys: { distribution: uniform, cardinality: 10 }, tombstones: 20%, config: { request.timeout.ms: 5000 } }
  consumers:
    - { name: cp, group: cp, count: 2, topic: t, copy_to: o, config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000, session.timeout.ms: 10000 } }
    - { name: rc, group: rc, topic: [t, o, k], config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000, group.protocol: consumer } }
    - { name: s, group: s, share: true, count: 2, topic: t, release: 10%, reject: 5%, config: { request.timeout.ms: 5000 } }
timeline:
  - { at: 10s, fault: clock, target: { leader_of: t/0 }, bump: 200h }
  - { at: 18s, for: 8s, fault: kill, target: { leader_of: t/1 } }
  - { at: 30s, fault: clock, target: { coordinator_of: cp }, bump: -300h }
  - { at: 35s, for: 10s, fault: partition, shape: isolate, target: { leader_of: t/0 }, direction: from }
  - { at: 50s, operator: rolling_restart }
