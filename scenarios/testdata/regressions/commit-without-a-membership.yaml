# Rule: A consumer commits only in a stable generation and ignores responses to earlier ones, as Java's does.
name: commit-without-a-membership
description: "A static member commits, its coordinator loses power, and the commit is tried again before the member has rejoined."
seed: 9369
duration: 27s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers:
    count: 1
  brokers:
    count: 2
    config:
      offsets.topic.replication.factor: 2
      broker.session.timeout.ms: 18000
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 7ms
      jitter: 9ms
      bandwidth: 1Gbit
  disks:
    write_latency: 0ns
    sync_latency: 10ms
    flush: "every 1"
topics:
  t2:
    partitions: 2
    replication.factor: 1
workload:
  producers:
    -
      name: p1
      topic: t2
      executor: constant-vus
      vus: 2
      think_time: 20ms
      message_size: 32B
      keys:
        distribution: uniform
        cardinality: 842
      batch_records: 7
  consumers:
    -
      name: c1
      group: g1
      topic: [t2]
      processing_time: 100us
      start_at: 1s
      instance_ids: true
      config:
        enable.auto.commit: false
        max.poll.interval.ms: 15000
timeline:
  -
    at: 20763ms
    for: 1924ms
    fault: power_loss
    target:
      leader_of: t2/1
expect:
  loss: predicted
  minimums:
    acked: 0
    faults: 1
checks:
  porcupine: 100%
