# Rule: A key's later records count as superseding even if they were compacted away before any consumer saw them.
name: unread-weak-records
description: "Records that only their leader acknowledged were compacted away before anybody read them."
seed: 7
duration: 37s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers:
    count: 3
  brokers:
    per_zone: 3
    config:
      log.cleaner.backoff.ms: 300
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 30ms
      p99: 45ms
    interface: 100Mbit
  disks:
    write_latency: 1ms
    sync_latency: 0ns
topics:
  t1:
    partitions: 4
    replication.factor: 3
    config:
      segment.ms: 2000
      segment.jitter.ms: 1500
      cleanup.policy: compact
workload:
  producers:
    -
      name: p1
      topic: t1
      executor: shared-iterations
      records: 13
      message_size: 1kB
      keys:
        distribution: sequential
        cardinality: 110
      config:
        request.timeout.ms: 9000
    -
      name: p2
      count: 2
      zone: b
      topic: t1
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 32B
      keys:
        distribution: sequential
        cardinality: 161
      batch_records: 7
      config:
        request.timeout.ms: 2000
        partitioner.ignore.keys: true
    -
      name: p3
      count: 2
      topic: t1
      executor: ramping-arrival-rate
      rate: 200/s
      stages:
        -
          duration: 4s
          target: 1/s
        -
          duration: 1s
          target: 0/s
        -
          duration: 3s
          target: 74/s
      message_size: 1kB
      keys:
        distribution: zipf
        cardinality: 121
      config:
        acks: 1
        request.timeout.ms: 4000
  consumers:
    -
      name: c1
      group: g1
      count: 2
      topic: [t1]
      stalls:
        -
          at: 16ms
          for: 3804ms
        -
          at: 3988ms
          for: 4167ms
      config:
        connections.max.idle.ms: 3000
expect:
  loss: predicted
  minimums:
    acked: 0
