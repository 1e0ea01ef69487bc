# When a segment is full its indexes and a snapshot of its producers are written, and retention
# deletes older ones. Nobody who writes has to wait until the disk has synced that (KAFKA-15046).
name: writes-at-a-roll
description: Segments are full every five seconds, and soon deleted, on disks that take 100 ms to sync.
seed: 1
duration: 60s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { min.insync.replicas: 2, log.retention.check.interval.ms: 5000 } }
  disks: { sync_latency: 100ms }
topics:
  orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2, segment.bytes: 2097152, retention.bytes: 1 } }
workload:
  producers:
    - { name: w, topic: orders, executor: constant-arrival-rate, rate: 100/s, message_size: 4KiB, config: { acks: all } }
expect:
  thresholds:
    produce_latency: ["p99<100ms"]
