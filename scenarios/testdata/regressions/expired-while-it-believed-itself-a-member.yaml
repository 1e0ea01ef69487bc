# Rule: Offset expiry counts from when the coordinator last kept a member, not from when the member learned of its
# removal.
name: expired-while-it-believed-itself-a-member
description: "Consumers hear for a minute that they are in a group, of which the coordinator has forgotten everything."
seed: 28320
duration: 30s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers:
    count: 5
  brokers:
    per_zone: 3
    config:
      offsets.topic.replication.factor: 3
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      replica.lag.time.max.ms: 10000
      group.initial.rebalance.delay.ms: 0
      leader.imbalance.check.interval.seconds: 5
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      controller.quorum.election.timeout.ms: 300
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 2000
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      offsets.retention.minutes: 1
      offsets.retention.check.interval.ms: 5000
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 1ms
      p99: 83ms
      bandwidth: 20Mbit
    links:
      -
        between: [b, c]
        link:
          latency: 32ms
    interface: 100Mbit
  disks:
    sync_latency: 10ms
    flush: "every 20"
topics:
  t1:
    partitions: 2
    replication.factor: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
      segment.ms: 10000
      segment.index.bytes: 400
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.5
      delete.retention.ms: 1000
      min.compaction.lag.ms: 200
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 4194304
  t2:
    partitions: 4
    replication.factor: 5
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      segment.index.bytes: 400
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.5
      segment.ms: 1000
      delete.retention.ms: 600000
      min.compaction.lag.ms: 5000
      compression.type: producer
      message.timestamp.type: LogAppendTime
      segment.bytes: 4194304
workload:
  producers:
    -
      name: p1
      topic: t2
      executor: shared-iterations
      records: 1477
      message_size: 1kB
      keys:
        distribution: uniform
        cardinality: 663
      batch_records: 1
      config:
        acks: 1
        enable.idempotence: false
        retries: 2147483647
        linger.ms: 200
        batch.size: 500
        compression.type: snappy
        request.timeout.ms: 4000
        delivery.timeout.ms: 34000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        max.request.size: 30000
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    -
      name: c1
      group: g1
      racks: true
      count: 2
      topic: [t1]
      config:
        session.timeout.ms: 10000
        heartbeat.interval.ms: 3333
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
    -
      name: c2
      group: g2
      racks: true
      topic: [t1, t2]
      start_at: 2s
      pauses:
        -
          at: 10321ms
          for: 8ms
      instance_ids: true
      config:
        session.timeout.ms: 10000
        heartbeat.interval.ms: 2000
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RoundRobinAssignor
        max.poll.records: 200
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 60000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
    -
      name: c3
      group: g3
      racks: true
      count: 2
      topic: [t1, t2]
      start_at: 2s
      pauses:
        -
          at: 2232ms
          for: 1ms
        -
          at: 2236ms
          for: 1ms
      config:
        session.timeout.ms: 11000
        heartbeat.interval.ms: 1833
        auto.offset.reset: latest
        enable.auto.commit: false
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.CooperativeStickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 2000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
timeline:
  -
    at: 3005ms
    for: 19467ms
    fault: link
    zones: [b, c]
    latency: 128ms
    jitter: 60ms
    loss: 13%
    duplicate: 5%
    reorder: 1%
    corrupt: 4%
  -
    at: 3165ms
    fault: dns
    target: brokers
    change_ip: true
  -
    at: 11318ms
    for: 28ms
    fault: link
    between: [[broker-1, broker-5, broker-6, broker-7, broker-8, broker-9, controller-2], [broker-2, controller-1, controller-3, controller-4]]
    latency: 4ms
    loss: 2%
    duplicate: 4%
    corrupt: 1%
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
    faults: 3
checks:
  porcupine: 100%
