# Rule: A consumer restarts the validation of a position when the leader epoch changes during it.
name: validated-by-an-old-leader
description: "The leader changes again while a reader asks the one before whether its position is still valid."
seed: 161
duration: 25s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers:
    nodes: [b]
  brokers:
    count: 6
    config:
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 4000
      leader.imbalance.check.interval.seconds: 5
  network:
    same_zone:
      latency: 300us
      jitter: 2ms
    cross_zone:
      latency: 12ms
      jitter: 1ms
      bandwidth: 1Gbit
  disks:
    sync_latency: 0ns
topics:
  t1:
    partitions: 4
    replication.factor: 5
    config:
      min.insync.replicas: 4
workload:
  producers:
    -
      name: p1
      topic: t1
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 32B
      keys:
        distribution: hot
        cardinality: 34
      batch_records: 7
timeline:
  -
    at: 3040ms
    for: 446ms
    fault: link
    zones: [a, c]
    latency: 443ms
    jitter: 1ms
    loss: 16%
    reorder: 1%
  -
    at: 3s
    for: 13431ms
    fault: zone_outage
    target:
      zone: a
    mode: kill
expect:
  loss: predicted
  minimums:
    acked: 0
    faults: 2
