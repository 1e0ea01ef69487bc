# The cleaners remove old values, aborted records and markers while a producer is killed. One group reads along, one starts
# late on the compacted log, and one writes a compacted changelog in its transactions.
name: changelog
duration: 50s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { min.insync.replicas: 2, log.cleaner.backoff.ms: 1000 } }
topics:
  table: { partitions: 2, replication.factor: 3, config: { cleanup.policy: compact, segment.ms: 2000, min.cleanable.dirty.ratio: 0.01, delete.retention.ms: 4000 } }
  changelog: { partitions: 1, replication.factor: 3, config: { cleanup.policy: compact, segment.ms: 2000, min.cleanable.dirty.ratio: 0.01, delete.retention.ms: 4000 } }
workload:
  producers:
    - name: app
      count: 2
      topic: table
      executor: constant-arrival-rate
      rate: 40/s
      keys: { distribution: uniform, cardinality: 30 }
      tombstones: 10%
      transaction: { every: 500ms, abort: 30% }
  consumers:
    - { name: along, group: along, topic: table, config: { auto.offset.reset: earliest, isolation.level: read_committed } }
    - { name: late, group: late, topic: [table, changelog], start_at: 40s, config: { auto.offset.reset: earliest, isolation.level: read_committed } }
    - { name: streams, group: streams, topic: table, copy_to: changelog, config: { auto.offset.reset: earliest, isolation.level: read_committed, enable.auto.commit: false } }
timeline:
  - { at: 15s, for: 2s, fault: kill, target: { clients: app-1 } }
expect:
  safety: [newest_kept, read_committed, exactly_once]
  minimums: { compacted: 1000 }
