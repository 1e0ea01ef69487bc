# Rule: With several requests in flight, no_reorder does not apply if a producer's state can expire within the run.
name: retry-of-the-forgotten
description: "A batch is appended again, behind its successors, once the partition has forgotten its producer."
seed: 3974
duration: 50s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers:
    count: 3
  brokers:
    nodes: [b, c, b, a, b, c, b]
    config:
      offsets.topic.replication.factor: 3
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      replica.lag.time.max.ms: 10000
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 0
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      controller.quorum.election.timeout.ms: 300
      controller.quorum.fetch.timeout.ms: 5000
      replica.fetch.wait.max.ms: 2000
      replica.fetch.min.bytes: 2000
      replica.fetch.backoff.ms: 100
      replica.socket.timeout.ms: 4000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
      offsets.retention.minutes: 1
      offsets.retention.check.interval.ms: 5000
      producer.id.expiration.ms: 20000
      producer.id.expiration.check.interval.ms: 3000
  network:
    same_zone:
      latency: 300us
      jitter: 1ms
    cross_zone:
      latency: 23ms
      p99: 31ms
      bandwidth: 20Mbit
    interface: 100Mbit
  disks:
    write_latency: 1ms
    sync_latency: 10ms
    flush: "every 1"
topics:
  t1:
    partitions: 6
    replication.factor: 4
    config:
      min.insync.replicas: 4
      unclean.leader.election.enable: true
      segment.ms: 10000
      segment.jitter.ms: 1500
      index.interval.bytes: 1024
      segment.index.bytes: 48
      compression.type: lz4
      preallocate: true
  t2:
    partitions: 4
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.ms: 10000
      segment.jitter.ms: 1500
      segment.index.bytes: 400
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 4194304
      max.message.bytes: 20000
workload:
  producers:
    -
      name: p1
      topic: t1
      executor: ramping-arrival-rate
      rate: 7/s
      stages:
        -
          duration: 1s
          target: 114/s
      message_size: 100B
      config:
        acks: all
        enable.idempotence: true
        retries: 3
        batch.size: 0
        compression.type: none
        request.timeout.ms: 4000
        delivery.timeout.ms: 34000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 2000
        socket.connection.setup.timeout.ms: 1000
  consumers:
    -
      name: c1
      group: g1
      racks: true
      topic: [t1, t2]
      processing_time: 100us
      start_at: 17s
      pauses:
        -
          at: 17001ms
          for: 3508ms
      instance_ids: true
      config:
        session.timeout.ms: 12000
        heartbeat.interval.ms: 2000
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        max.poll.records: 50
        fetch.min.bytes: 1
        fetch.max.wait.ms: 50
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    -
      name: c2
      group: g2
      racks: true
      count: 3
      zone: a
      topic: [t1, t2]
      pauses:
        -
          at: 440ms
          for: 3ms
      instance_ids: true
      config:
        session.timeout.ms: 8000
        heartbeat.interval.ms: 2000
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        max.poll.records: 200
        fetch.min.bytes: 1
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
timeline:
  -
    at: 39637ms
    for: 8ms
    fault: pause
    target:
      coordinator_of: g1
  -
    at: 3035ms
    for: 23ms
    fault: partition
    shape: majority
  -
    at: 3088ms
    for: 25ms
    fault: power_loss
    target: one
  -
    at: 3076ms
    for: 20s
    fault: power_loss
    target: all
  -
    at: 3012ms
    fault: reset_connections
    target: minority
  -
    at: 3046ms
    for: 697ms
    fault: pause
    target:
      leader_of: t2/1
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
    faults: 6
checks:
  porcupine: 100%
