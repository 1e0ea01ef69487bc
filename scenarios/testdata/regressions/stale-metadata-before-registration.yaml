# Rule: A restarted broker ignores metadata older than its own registration, or it would lead in its previous epoch
# without its unsynced records.
name: stale-metadata-before-registration
description: "All brokers lose power for a moment and come back before the controller has let go of their sessions."
seed: 4537
duration: 12s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers:
    count: 1
  brokers:
    count: 6
    config:
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      broker.session.timeout.ms: 18000
      group.initial.rebalance.delay.ms: 0
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 1ms
      jitter: 11ms
      bandwidth: 20Mbit
  disks:
    sync_latency: 10ms
    flush: "every 20"
topics:
  t1:
    partitions: 1
    replication.factor: 1
  t2:
    partitions: 1
    replication.factor: 1
workload:
  producers:
    -
      name: p1
      zone: a
      topic: t1
      executor: ramping-arrival-rate
      rate: 6/s
      stages:
        -
          duration: 11s
          target: 13/s
      message_size: 32B
      keys:
        distribution: uniform
        cardinality: 10
      batch_records: 7
  consumers:
    -
      name: c2
      group: g2
      topic: [t1]
      processing_time: 100us
      instance_ids: true
    -
      name: c3
      group: g3
      topic: [t1]
      stalls: []
      config:
        session.timeout.ms: 11000
timeline:
  -
    at: 1539ms
    for: 150ms
    fault: power_loss
    target: all
expect:
  loss: predicted
  after_heal:
    online_partitions:
      reach: 100%
      within: 70s
    in_sync_replicas:
      reach: 100%
      within: 70s
    stable_groups:
      reach: 100%
      within: 70s
  minimums:
    acked: 0
    faults: 1
