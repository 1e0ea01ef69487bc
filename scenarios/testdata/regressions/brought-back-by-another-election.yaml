# Rule: A record is lost only if the newest leader's log lacks it, by offset and epoch.
name: brought-back-by-another-election
description: "An unclean election cuts off what the next one brings back."
seed: 4294967338
duration: 26s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c, d]
  controllers:
    count: 1
  brokers:
    per_zone: 1
    config:
      broker.session.timeout.ms: 6000
  network:
    same_zone:
      latency: 300us
      jitter: 2ms
    cross_zone:
      latency: 6ms
      jitter: 8ms
      bandwidth: 20Mbit
  disks:
    sync_latency: 10ms
    flush: before_ack
topics:
  t1:
    partitions: 4
    replication.factor: 2
  t2:
    partitions: 1
    replication.factor: 2
    config:
      unclean.leader.election.enable: true
workload:
  producers:
    -
      name: p1
      topic: t2
      executor: constant-vus
      vus: 1
      think_time: 108ms
      message_size: 100B
      keys:
        distribution: sequential
        cardinality: 12
      batch_records: 7
  consumers: []
timeline:
  -
    at: 20276ms
    operator: rolling_restart
    gap: 33ms
  -
    at: 3010ms
    for: 12355ms
    fault: kill
    target:
      leader_of: t1/3
  -
    at: 12649ms
    for: 9991ms
    fault: pause
    target: brokers
expect:
  loss: predicted
  minimums:
    acked: 0
    faults: 2
checks:
  porcupine: 100%
