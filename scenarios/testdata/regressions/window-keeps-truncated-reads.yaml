# Rule: After a truncation, the window checker drops the reads of the truncated records together with their appends.
name: window-keeps-truncated-reads
description: "A consumer has read what the power loss then takes from the only replica."
seed: 0
duration: 6s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers:
    count: 1
  brokers:
    per_zone: 2
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 2ms
      jitter: 15ms
      bandwidth: 20Mbit
  disks:
    write_latency: 0ns
    sync_latency: 10ms
    flush: "every 20"
topics:
  t1:
    partitions: 2
    replication.factor: 1
    config:
      segment.ms: 10000
  t2:
    partitions: 1
    replication.factor: 1
workload:
  producers:
    -
      name: p1
      zone: a
      topic: t1
      executor: shared-iterations
      records: 1998
      message_size: 32B
      batch_records: 1
  consumers:
    -
      name: c1
      group: g1
      zone: a
      topic: [t1, t2]
      stalls: []
timeline:
  -
    at: 3330ms
    for: 190ms
    fault: zone_outage
    target:
      zone: a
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
    faults: 1
checks:
  porcupine: 100%
