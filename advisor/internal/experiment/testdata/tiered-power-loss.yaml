# A power loss takes the unsynced tail of __remote_log_metadata.
name: tiered-power-loss
duration: 90s
cluster:
  zones: [a, b, c]
  controllers: 3
  brokers: { count: 3, config: { min.insync.replicas: 2, remote.log.storage.system.enable: true, remote.log.manager.task.interval.ms: 1s, log.retention.check.interval.ms: 1s, log.initial.task.delay.ms: 1s } }
  disks: { lose_unsynced: true }
topics:
  t: { partitions: 2, replication.factor: 3, config: { remote.storage.enable: true, local.retention.ms: 3s, segment.bytes: 1MiB, file.delete.delay.ms: 1s } }
workload:
  producers:
    - { name: p, topic: t, rate: 20/s, message_size: 20kB }
  consumers:
    - { name: c, group: g, topic: t, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 30s, for: 5s, fault: power_loss, target: brokers }
# The cure syncs each record, and segments roll every few seconds. Kafka has another risk then, which this case is not about.
expect: { accept_gaps: [unsynced-time-index] }
