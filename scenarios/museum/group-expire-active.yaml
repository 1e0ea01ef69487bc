# No producer writes to orders any more, so its group commits nothing new for longer than offsets.retention.minutes.
# Then a member is redeployed and falls back to auto.offset.reset.
name: group-expire-active
description: An active group's offsets expire, and the next owner reads everything again.
seed: 1
runs: 10
duration: 120s
settle: 30s
known_bugs: [group-expire-active]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2, offsets.retention.minutes: 1, offsets.retention.check.interval.ms: 1000 }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }

topics:
  orders:
    partitions: 6
    replication.factor: 3
    config: { min.insync.replicas: 2 }
  clicks: { partitions: 1, replication.factor: 3 }

workload:
  producers:
    - name: writer
      count: 3
      spread: zones
      topic: orders
      executor: shared-iterations
      records: 2000
      message_size: 200B
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
    - name: other
      topic: clicks
      executor: constant-arrival-rate
      rate: 20/s
      config: { acks: all }
  consumers:
    - name: reader
      group: readers
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000, session.timeout.ms: 6000, heartbeat.interval.ms: 2000 }
    - name: deployed
      group: readers
      topic: orders
      pauses: [ { at: 90s, for: 10s } ]
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000, session.timeout.ms: 6000, heartbeat.interval.ms: 2000 }

timeline: []

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
