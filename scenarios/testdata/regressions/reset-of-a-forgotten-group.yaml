# Rule: A group that was forgotten before its offsets were reset starts again at its first generation.
name: reset-of-a-forgotten-group
description: "An operator commits offsets for a group that its coordinator has forgotten in the meantime."
seed: 11873702
duration: 85s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers:
    nodes: [c, a, c]
  brokers:
    count: 4
    config:
      offsets.retention.check.interval.ms: 5000
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 19ms
  disks:
    sync_latency: 10ms
topics:
  t1:
    partitions: 8
    replication.factor: 2
    config:
      min.insync.replicas: 2
  t2:
    partitions: 8
    replication.factor: 1
    config:
      min.insync.replicas: 1
workload:
  producers:
    -
      name: p1
      topic: t1
      executor: shared-iterations
      records: 1
      message_size: 32B
      keys:
        distribution: zipf
        cardinality: 33
      config:
        acks: all
  consumers:
    -
      name: c1
      group: g1
      count: 2
      topic: [t1, t2]
      processing_time: 100us
      pauses:
        -
          at: 1ms
          for: 6696ms
      config:
        enable.auto.commit: false
timeline:
  -
    at: 3001ms
    operator: add_partitions
    topic: t2
    partitions: 12
  -
    at: 2092ms
    operator: reset_offsets
    group: g1
    to_latest: true
expect:
  loss: predicted
  after_heal:
    online_partitions:
      reach: 100%
      within: 70s
    in_sync_replicas:
      reach: 100%
      within: 70s
  minimums:
    acked: 0
    faults: 0
checks:
  porcupine: 100%
