# A new consumer reads a topic from its first record. The old records are not in the page cache, and each read of them
# blocks one of the broker's network threads, with the live clients that share it. A consumer quota cures it:
#   quotas: [{ client: backfill, consumer_byte_rate: 1MB }]
name: backfill
description: A consumer reads old records from slow disks, and live producers and consumers get slow.
duration: 20s
settle: 10s
cluster:
  behavior: apache-kafka
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
  disks: { bandwidth: 10MB, read_latency: 5ms, page_cache: 16MB }
topics:
  events: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 }, history: { size: 150MB, message_size: 10KiB } }
workload:
  producers:
    - { name: app, count: 3, topic: events, executor: constant-arrival-rate, rate: 100/s }
  consumers:
    - { name: live, count: 3, group: live, topic: events }
    - { name: backfill, group: backfill, topic: events, start_at: 5s, config: { auto.offset.reset: earliest } }
expect:
  thresholds: { produce_latency: ["p50<50ms", "p99>50ms"] }
