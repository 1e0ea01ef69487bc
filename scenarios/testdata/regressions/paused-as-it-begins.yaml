# Rule: A group that the scenario has paused does not count as unstable.
name: paused-as-it-begins
description: "A group is paused as a whole before its only member has joined."
seed: 0
duration: 88s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers:
    nodes: [a, a, a]
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 1
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      leader.imbalance.check.interval.seconds: 20
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 2
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
  network:
    same_zone:
      latency: 300us
      jitter: 2ms
    cross_zone:
      latency: 21ms
      jitter: 5ms
  disks:
    write_latency: 0ns
    sync_latency: 0ns
topics:
  t1:
    partitions: 2
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.ms: 2000
      index.interval.bytes: 1024
      flush.ms: 500
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 4194304
  t2:
    partitions: 7
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.ms: 2000
      flush.ms: 500
      compression.type: lz4
      max.message.bytes: 20000
workload:
  producers:
    -
      name: p1
      count: 3
      topic: t2
      executor: ramping-arrival-rate
      rate: 0/s
      stages:
        -
          duration: 2s
          target: 1/s
      message_size: 100B
      keys:
        distribution: uniform
        cardinality: 3
      config:
        acks: all
        enable.idempotence: true
        retries: 3
        linger.ms: 0
        compression.type: none
        request.timeout.ms: 10000
        delivery.timeout.ms: 11000
        max.block.ms: 2000
        max.request.size: 30000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
    -
      name: p2
      topic: t1
      executor: constant-arrival-rate
      rate: 144/s
      message_size: 100B
      keys:
        distribution: uniform
        cardinality: 180
      tombstones: 40%
      start_at: 71s
      config:
        acks: 1
        enable.idempotence: false
        max.in.flight.requests.per.connection: 5
        retries: 3
        linger.ms: 20
        batch.size: 0
        compression.type: snappy
        request.timeout.ms: 2000
        delivery.timeout.ms: 5000
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    -
      name: c1
      group: g1
      racks: true
      zone: a
      topic: [t1]
      processing_time: 100us
      start_at: 73s
      stalls:
        -
          at: 73460ms
          for: 8ms
        -
          at: 73469ms
          for: 2644ms
      instance_ids: true
      config:
        session.timeout.ms: 10000
        heartbeat.interval.ms: 3333
        auto.offset.reset: earliest
        enable.auto.commit: false
        max.poll.records: 50
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        max.poll.interval.ms: 15000
timeline:
  -
    at: 3312ms
    operator: add_brokers
    zones: [a]
  -
    at: 3432ms
    for: 41ms
    fault: link
    between: [[broker-1], [controller-1, controller-2, controller-3]]
    latency: 28ms
    jitter: 12ms
    loss: 16%
    duplicate: 3%
    reorder: 1%
    corrupt: 2%
expect:
  safety: [all_read]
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
checks:
  porcupine: 100%
