# An application is stopped while the brokers are upgraded, so each coordinator loads the group's offsets from its log.
# A minute later the application should resume where it stopped.
name: group-expire-loaded
description: Brokers are upgraded while a group is stopped, and its offsets expire days too early.
seed: 1
runs: 10
duration: 90s
settle: 30s
known_bugs: [group-expire-loaded]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2, windtunnel.kafka.release: 3.9, offsets.retention.check.interval.ms: 1000 }

topics:
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }

workload:
  producers:
    - { name: writer, topic: orders, executor: constant-arrival-rate, rate: 100/s }
  consumers:
    - name: reader
      group: readers
      topic: orders
      pauses: [{ at: 10s, for: 50s }]
      config: { auto.offset.reset: earliest, enable.auto.commit: false }

timeline:
  - { at: 15s, operator: upgrade, software: 4.0 }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_offset_rewind]
