# Rule: An end offset is compared with what had been acknowledged when its own request was sent, not a later one.
name: asked-again-before-the-answer
description: "A random cluster under random load and random faults."
seed: 1127
duration: 51s
settle: 75s

cluster:
  zones: [a, b]
  controllers: { nodes: [b, a, a] }
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 2
      transaction.state.log.replication.factor: 2
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=1"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      replica.lag.time.max.ms: 10000
      leader.imbalance.check.interval.seconds: 5
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      max.incremental.fetch.session.cache.slots: 0
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 15000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 3750
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 2
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 1
      share.coordinator.snapshot.update.records.per.snapshot: 3
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 8000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 1600
      controller.quorum.fetch.timeout.ms: 1000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.fetch.backoff.ms: 100
      unclean.leader.election.interval.ms: 5000
      offsets.retention.minutes: 1
      offsets.retention.check.interval.ms: 5000
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 2ms, p99: 200ms, bandwidth: 1Gbit }
    interface: 100Mbit
  disks: { flush: "every 1" }

topics:
  t1:
    partitions: 7
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.ms: 2000
      index.interval.bytes: 64
      segment.index.bytes: 400
      compression.type: producer
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 1048576
  t2:
    partitions: 4
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      index.interval.bytes: 64
      segment.index.bytes: 400
      cleanup.policy: "compact,delete"
      min.cleanable.dirty.ratio: 0.01
      segment.ms: 1000
      delete.retention.ms: 1000
      segment.bytes: 4194304

quotas:
  - { client: admin, controller_mutation_rate: 20 }

workload:
  producers:
    - name: p1
      count: 2
      topic: t2
      executor: constant-vus
      vus: 2
      think_time: 20ms
      message_size: 100B
      keys: { distribution: hot }
      tombstones: 5%
      batch_records: 7
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        linger.ms: 0
        batch.size: 0
        compression.type: lz4
        request.timeout.ms: 3000
        delivery.timeout.ms: 5000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p2
      count: 2
      topic: t1
      executor: shared-iterations
      records: 3
      message_size: 1kB
      batch_records: 7
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        retries: 3
        batch.size: 65536
        compression.type: gzip
        request.timeout.ms: 6000
        delivery.timeout.ms: 19000
        max.block.ms: 2000
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
  consumers:
    - name: c1
      group: g1
      topic: [t1]
      copy_to: t2
      processing_time: 100us
      start_at: 25s
      stop_at: 28s
      pauses:
        - { at: 25010ms, for: 3ms }
        - { at: 25014ms, for: 4ms }
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        isolation.level: read_committed
        max.poll.records: 200
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 50
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 8000
    - name: c2
      group: g2
      zone: b
      topic: [t1, t2]
      processing_time: 100us
      pauses:
        - { at: 9ms, for: 387ms }
        - { at: 535ms, for: 7ms }
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 15000
        heartbeat.interval.ms: 3750
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.CooperativeStickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: latest
        enable.auto.commit: true
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
    - name: c3
      group: g3
      count: 3
      zone: b
      topic: [t2]
      config:
        session.timeout.ms: 14000
        heartbeat.interval.ms: 4666
        auto.offset.reset: latest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        max.poll.records: 200
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        connections.max.idle.ms: 3000
        max.poll.interval.ms: 8000

timeline:
  - { at: 18204ms, operator: alter_quota, quota: { client: admin } }

expect:
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
  minimums: { acked: 0 }

checks:
  porcupine: 100%
