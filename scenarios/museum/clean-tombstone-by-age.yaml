# A consumer of the whole log is paused between values and their tombstones, while both are compacted for the first
# time.
name: clean-tombstone-by-age
description: A consumer reads a value, and the first compaction removes its tombstone because of its age.
seed: 1
runs: 10
duration: 150s
settle: 30s
known_bugs: [clean-tombstone-by-age]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2, log.cleaner.backoff.ms: 500 }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }

topics:
  accounts:
    partitions: 1
    replication.factor: 3
    config:
      min.insync.replicas: 2
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 1
      max.compaction.lag.ms: 45000  # compaction runs at 45 s, 90 s and 135 s
      segment.ms: 1000
      delete.retention.ms: 60000

workload:
  producers:
    - name: bank
      topic: accounts
      executor: constant-arrival-rate
      rate: 100/s
      message_size: 200B
      keys: { distribution: uniform, cardinality: 3000 }
      tombstones: 40%
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - name: table
      group: table
      topic: accounts
      start_at: 70s
      processing_time: 4ms
      config: { auto.offset.reset: earliest, enable.auto.commit: false, max.poll.records: 20, max.partition.fetch.bytes: 5000, session.timeout.ms: 120000 }

timeline:
  - { at: 83s, for: 56s, fault: pause, target: { clients: table-1 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, newest_kept, compaction_lags, no_resurrected_keys]
