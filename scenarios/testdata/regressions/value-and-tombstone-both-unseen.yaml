name: value-and-tombstone-both-unseen
description: "A value and its tombstone both time out at the producer, and are compacted away before the final read."
seed: 9
duration: 35s
settle: 75s

cluster:
  zones: [a, b]
  controllers: { nodes: [b] }
  brokers: { per_zone: 1, liveness_probe: { kill_unless_serving_after: 20s } }
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 16ms }
    links:
      - { between: [a, a], link: { latency: 21ms } }
    interface: 100Mbit
    dns_cache: 0ns
  disks: { write_latency: 1ms, queue_depth: 1 }

topics:
  t1:
    partitions: 1
    replication.factor: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: compact
      segment.ms: 1000
      delete.retention.ms: 1000
  t2: { partitions: 1, replication.factor: 1 }

quotas:
  - { client: p1, producer_byte_rate: 100kB }

workload:
  producers:
    - name: p1
      count: 2
      topic: t1
      executor: constant-arrival-rate
      rate: 57/s
      message_size: 32B
      keys: { distribution: hot, cardinality: 122 }
      tombstones: 40%
      batch_records: 1
      start_at: 9s
      config:
        max.in.flight.requests.per.connection: 1
        request.timeout.ms: 7000
        delivery.timeout.ms: 14000
    - name: p3
      zone: a
      topic: t2
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 7s, target: 0/s }
      message_size: 32B
      keys: { distribution: hot, cardinality: 1 }
      tombstones: 40%
      batch_records: 1

expect:
  loss: predicted
  minimums: { acked: 0 }
