# A compacted topic must keep the newest value of every key through power loss and leader changes during compaction.
name: compaction
description: A changelog is compacted while a zone loses power, leaders move and a node is killed.
seed: 1
runs: 100
duration: 400s
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { log.cleaner.backoff.ms: 500, min.insync.replicas: 2 }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1ms, jitter: 500us }

topics:
  accounts:  # a changelog: small segments and no lag, so that everything but the active segment may be compacted
    partitions: 4
    replication.factor: 3
    config:
      min.insync.replicas: 2
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.1
      segment.ms: 4000
      delete.retention.ms: 60000
  sessions:  # recent values are not compacted; everything expires after two minutes
    partitions: 2
    replication.factor: 3
    config:
      min.insync.replicas: 2
      cleanup.policy: "compact,delete"
      min.cleanable.dirty.ratio: 0.01
      segment.ms: 4000
      min.compaction.lag.ms: 10000
      max.compaction.lag.ms: 30000
      delete.retention.ms: 60000
      retention.ms: 120000
      file.delete.delay.ms: 1000

workload:
  producers:
    - name: bank
      count: 3
      topic: accounts
      executor: constant-arrival-rate
      rate: 150/s
      message_size: 200B
      keys: { distribution: zipf, cardinality: 2000 }
      tombstones: 5%
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
    - name: web
      count: 2
      topic: sessions
      executor: constant-arrival-rate
      rate: 60/s
      message_size: 100B
      keys: { distribution: uniform, cardinality: 500 }
      tombstones: 30%
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - { name: audit, group: audit, count: 2, topic: [accounts, sessions], config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 } }
    # Consumers that rebuild a table read what compaction has left so far.
    - { name: table, group: table, topic: accounts, start_at: 50s, stop_at: 100s, config: { auto.offset.reset: earliest, enable.auto.commit: false } }
    - { name: second, group: second, topic: accounts, start_at: 215s, config: { auto.offset.reset: earliest, enable.auto.commit: false } }
    # This consumer is slow: values and their tombstones are removed while it reads.
    - { name: slow, group: slow, topic: accounts, start_at: 90s, stop_at: 380s, processing_time: 6ms, config: { auto.offset.reset: earliest, enable.auto.commit: false, max.poll.records: 100 } }

timeline:  # far enough apart that no two disks can lose data at once
  - { at: 40s, operator: move_leader, partition: accounts/0, to: { follower_of: accounts/0 } }
  - { at: 60s, for: 20s, fault: zone_outage, target: { zone: b } }
  - { at: 110s, operator: move_leader, partition: accounts/1, to: { follower_of: accounts/1 } }
  - { at: 210s, for: 15s, fault: kill, target: { leader_of: accounts/2 } }
  - { at: 280s, for: 10s, fault: pause, target: { leader_of: sessions/0 } }
  - { at: 350s, for: 20s, fault: power_loss, target: { leader_of: accounts/0 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, newest_kept, compaction_lags, no_resurrected_keys]
  after_heal:
    in_sync_replicas: { reach: 100%, within: 60s }
  thresholds:
    produce_errors: { count: "==0" }
  minimums: { acked: 80000, elections: 1, compacted: 50000 }
