# DeleteRecords must remove exactly the requested records on every replica. Here leaders die before their followers
# learn of the deletion, one replica is down, and a new replica starts in the middle of a batch.
name: deleted-records
description: Records are deleted under load while leaders die, one replica is down and another is new.
seed: 1
runs: 100
duration: 150s
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { min.insync.replicas: 2 } }

topics:
  people:
    partitions: 3
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: registry
      count: 3
      spread: zones
      topic: people
      executor: constant-arrival-rate
      rate: 100/s
      message_size: 200B
      batch_records: 5
      config: { acks: all, linger.ms: 20 }
  consumers:
    - name: search
      group: search
      count: 3
      topic: people
      config: { auto.offset.reset: earliest, enable.auto.commit: false }

timeline:
  # Delete everything so far; the leader dies immediately.
  - { at: 30s, operator: delete_records, partition: people/0 }
  - { at: 30s, for: 15s, fault: kill, target: { leader_of: people/0 } }
  # Delete up to the middle of a batch while one replica is down; then the leader dies.
  - { at: 60s, for: 20s, fault: kill, target: { follower_of: people/1 } }
  - { at: 70s, operator: delete_records, partition: people/1, offset: 1003 }
  - { at: 100s, for: 10s, fault: kill, target: { leader_of: people/1 } }
  # A new replica starts at the current log start offset.
  - { at: 115s, operator: add_brokers, zones: [a] }
  - { at: 130s, operator: reassign, partition: people/1, to: { nodes: [broker-4, broker-2, broker-3] } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  after_heal:
    in_sync_replicas: { reach: 100%, within: 1m }
    consumer_lag: { reach: baseline, within: 1m }
