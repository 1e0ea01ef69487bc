# The storm ends while broker-2 is down. When it returns, the metadata has none of the topics whose logs are on its
# disk.
name: log-keep-strays
description: A broker that was down while topics were deleted never deletes their logs.
seed: 1
runs: 3
duration: 40s
settle: 20s
known_bugs: [log-keep-strays]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { min.insync.replicas: 2 } }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }

topics:
  orders:
    partitions: 3
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: writer
      count: 3
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 200B
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - name: reader
      group: readers
      count: 2
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 5s, for: 10s, operator: admin_storm, rate: 10/s, partitions: 3, names: 20 }
  - { at: 10800ms, for: 20s, fault: kill, target: { node: broker-2 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
