# Rule: The controller rightly refuses to cancel a reassignment when only the new replicas are in sync.
name: cancelled-without-an-heir
description: A move is cancelled while only those are in sync that it adds, which the controller refuses.
seed: 433
duration: 25s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c, d]
  controllers:
    nodes: [c, d, b]
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 10000
      leader.imbalance.check.interval.seconds: 5
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 2
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 8000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 1333
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 1
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 7000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 2333
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.fetch.backoff.ms: 100
      replica.socket.timeout.ms: 4000
      log.flush.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
  network:
    same_zone:
      latency: 300us
      jitter: 2ms
    cross_zone:
      latency: 22ms
      jitter: 9ms
      bandwidth: 1Gbit
    links:
      -
        between: [d, b]
        link:
          latency: 21ms
  disks:
    write_latency: 1ms
topics:
  t1:
    partitions: 5
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.ms: 10000
      index.interval.bytes: 1024
      segment.index.bytes: 48
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.01
      delete.retention.ms: 600000
      min.compaction.lag.ms: 200
      max.compaction.lag.ms: 6000
      flush.messages: 50
      compression.type: lz4
      message.timestamp.type: LogAppendTime
      preallocate: true
      max.message.bytes: 20000
  t2:
    partitions: 8
    replication.factor: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
      index.interval.bytes: 64
      segment.index.bytes: 400
      flush.messages: 50
      compression.type: zstd
      segment.bytes: 1048576
quotas:
  -
    client: c1-other
    consumer_byte_rate: 20kB
workload:
  producers:
    -
      name: p1
      zone: a
      topic: t1
      executor: shared-iterations
      records: 44
      message_size: 1kB
      keys:
        distribution: sequential
        cardinality: 123
      tombstones: 5%
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        linger.ms: 0
        batch.size: 0
        compression.type: none
        request.timeout.ms: 7000
        delivery.timeout.ms: 11000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    -
      name: c1
      group: g1
      count: 3
      topic: [t2]
      on_poison_pill: skip
      pauses:
        -
          at: 9990ms
          for: 3ms
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1200
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    -
      name: c1-other
      group: g1
      count: 3
      topic: [t2]
      on_poison_pill: skip
      config:
        group.protocol: consumer
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
timeline:
  -
    at: 3256ms
    operator: alter_quota
    quota:
      client: c1-other
  -
    at: 3001ms
    for: 2ms
    fault: kill
    target:
      follower_of: t2/6
  -
    at: 3001ms
    operator: reassign
    to:
      nodes: [broker-2, broker-1, broker-3, broker-4]
    partition: t1/4
    throttle: 1MB
  -
    at: 3001ms
    fault: reset_connections
    target: brokers
  -
    at: 3216ms
    operator: reassign
    partition: t1/4
  -
    at: 14366ms
    for: 53ms
    fault: pause
    target:
      nodes: [broker-1, broker-2, controller-3]
  -
    at: 3003ms
    operator: rolling_restart
    gap: 3ms
  -
    at: 3325ms
    fault: reset_connections
    target:
      leader_of: t1/4
  -
    at: 19369ms
    operator: alter_config
    topic: t2
    config:
      segment.ms: 3000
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
    faults: 4
checks:
  porcupine: 100%
