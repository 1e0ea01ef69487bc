# Rule: A high watermark that a reader was told is void once the log is cut below it, even if nobody saw those records.
name: only-a-high-watermark-was-lost
description: "A random cluster under random load and random faults."
seed: 15917
duration: 69s
settle: 75s

cluster:
  zones: [a, b, c, d, e]
  controllers: { count: 1 }
  brokers:
    cores: 32
    per_zone: 1
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 10000
      group.initial.rebalance.delay.ms: 1000
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 2
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 14000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 3500
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 1
      share.coordinator.state.topic.prune.interval.ms: 2000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 7000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 2333
      controller.quorum.election.timeout.ms: 3000
      controller.quorum.fetch.timeout.ms: 5000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      replica.socket.timeout.ms: 4000
      request.timeout.ms: 4000
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 29ms, jitter: 4ms }
    interface: 100Mbit
  disks: { write_latency: 0ns, sync_latency: 0ns, flush: "every 20" }

topics:
  t1:
    partitions: 1
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.ms: 10000
      index.interval.bytes: 1024
      segment.index.bytes: 48
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.5
      delete.retention.ms: 40000
      min.compaction.lag.ms: 5000
      max.compaction.lag.ms: 6000
      compression.type: producer
      message.timestamp.type: LogAppendTime
      segment.bytes: 1048576
      max.message.bytes: 20000

workload:
  producers:
    - name: p1
      zone: d
      topic: t1
      executor: constant-arrival-rate
      rate: 155/s
      message_size: 32B
      keys: { distribution: uniform }
      tombstones: 40%
      batch_records: 7
      start_at: 16s
      config:
        acks: all
        enable.idempotence: true
        retries: 3
        linger.ms: 20
        compression.type: none
        request.timeout.ms: 7000
        delivery.timeout.ms: 19000
        max.block.ms: 2000
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
    - name: p2
      count: 2
      zone: d
      topic: t1
      executor: constant-arrival-rate
      rate: 176/s
      message_size: 1kB
      keys: { distribution: uniform, cardinality: 53 }
      tombstones: 5%
      batch_records: 1
      config:
        acks: 0
        enable.idempotence: false
        max.in.flight.requests.per.connection: 8
        retries: 2147483647
        linger.ms: 20
        batch.size: 0
        compression.type: snappy
        request.timeout.ms: 6000
        delivery.timeout.ms: 7000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.ignore.keys: true
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    - name: c1
      group: g1
      count: 3
      zone: b
      topic: [t1]
      processing_time: 100us
      on_poison_pill: skip
      pauses:
        - { at: 391ms, for: 2069ms }
      config:
        session.timeout.ms: 15000
        heartbeat.interval.ms: 5000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    - name: c1-other
      group: g1
      count: 3
      zone: b
      topic: [t1]
      processing_time: 100us
      on_poison_pill: skip
      stop_at: 14s
      config:
        group.protocol: consumer
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    - name: c2
      group: g2
      count: 3
      topic: [t1]
      processing_time: 100us
      on_poison_pill: skip
      pauses:
        - { at: 31ms, for: 7114ms }
      instance_ids: true
      racks: true
      config:
        group.protocol: consumer
        auto.offset.reset: latest
        enable.auto.commit: false
        isolation.level: read_committed
        max.poll.records: 50
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    - name: c3
      group: g3
      count: 3
      topic: [t1]
      on_poison_pill: skip
      config:
        session.timeout.ms: 14000
        heartbeat.interval.ms: 2800
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: latest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        fetch.min.bytes: 1
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 8000

timeline:
  - { at: 65246ms, for: 1754ms, fault: partition, between: [[broker-1], [broker-2, controller-1]] }
  - { at: 3001ms, operator: move_leader, to: { node: broker-1 }, partition: t1/0 }
  - { at: 32908ms, for: 17820ms, fault: power_loss, target: minority }
  - { at: 3102ms, fault: poison_pill, partition: t1/0 }
  - { at: 3003ms, for: 12390ms, fault: kill, target: { leader_of: t1/0 } }

expect:
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 4 }
