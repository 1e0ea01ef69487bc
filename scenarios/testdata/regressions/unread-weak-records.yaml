# Rule: A key's later records count as superseding even if they were compacted away before any consumer saw them.
name: unread-weak-records
description: "A random cluster under random load and random faults."
seed: 12473
duration: 23s
settle: 75s

cluster:
  zones: [a, b, c, d]
  controllers: { count: 1 }
  brokers:
    count: 4
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 4000
      group.initial.rebalance.delay.ms: 0
      leader.imbalance.check.interval.seconds: 20
      replica.high.watermark.checkpoint.interval.ms: 1000
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 2
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 6000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 2000
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.snapshot.update.records.per.snapshot: 3
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 8000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 1600
      controller.quorum.election.timeout.ms: 300
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      replica.socket.timeout.ms: 4000
      request.timeout.ms: 4000
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 8ms, jitter: 5ms, bandwidth: 1Gbit }
    interface: 100Mbit
  disks: { write_latency: 0ns, sync_latency: 10ms, flush: before_ack }

topics:
  t1:
    partitions: 3
    replication.factor: 3
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.ms: 2000
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      segment.index.bytes: 400
      retention.ms: 8000
      file.delete.delay.ms: 0
      retention.bytes: 20000
      cleanup.policy: "compact,delete"
      min.cleanable.dirty.ratio: 0.01
      delete.retention.ms: 40000
      preallocate: true
      segment.bytes: 4194304
      max.message.bytes: 20000
  t2:
    partitions: 4
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.ms: 10000
      index.interval.bytes: 1024
      cleanup.policy: "compact,delete"
      min.cleanable.dirty.ratio: 0.01
      delete.retention.ms: 40000
      min.compaction.lag.ms: 5000
      max.compaction.lag.ms: 6000
      compression.type: zstd
      message.timestamp.type: LogAppendTime
      preallocate: true
      max.message.bytes: 20000

workload:
  producers:
    - name: p1
      count: 3
      topic: t2
      executor: constant-arrival-rate
      rate: 57/s
      message_size: 1kB
      keys: { distribution: uniform, cardinality: 86 }
      batch_records: 7
      config:
        acks: 1
        enable.idempotence: false
        retries: 2147483647
        linger.ms: 20
        batch.size: 0
        compression.type: snappy
        request.timeout.ms: 3000
        delivery.timeout.ms: 11000
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        max.request.size: 30000
        socket.connection.setup.timeout.ms: 1000
    - name: p2
      topic: t2
      executor: constant-arrival-rate
      rate: 51/s
      message_size: 1kB
      keys: { distribution: uniform, cardinality: 813 }
      tombstones: 40%
      batch_records: 7
      config:
        acks: 0
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        retries: 0
        linger.ms: 0
        batch.size: 500
        compression.type: gzip
        request.timeout.ms: 2000
        delivery.timeout.ms: 4000
        buffer.memory: 200000
        max.block.ms: 2000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p3
      count: 2
      topic: t1
      executor: shared-iterations
      records: 253
      message_size: 32B
      keys: { distribution: zipf, cardinality: 5 }
      tombstones: 5%
      batch_records: 1
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 5
        retries: 3
        linger.ms: 200
        batch.size: 0
        compression.type: none
        request.timeout.ms: 2000
        delivery.timeout.ms: 32000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        max.request.size: 30000
        metadata.max.age.ms: 2000
        socket.connection.setup.timeout.ms: 1000
  consumers:
    - name: c1
      group: g1
      count: 3
      topic: [t1]
      copy_to: t2
      processing_time: 100us
      pauses:
        - { at: 28ms, for: 51ms }
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 9000
        heartbeat.interval.ms: 2250
        partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 200
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000

timeline:
  - { at: 3635ms, for: 1798ms, fault: link, zones: [a, b], loss: 20% }
  - { at: 4553ms, operator: move_leader, to: { node: broker-2 }, partition: t2/1 }
  - { at: 3036ms, operator: alter_config, topic: t1, config: { segment.ms: 3000 } }
  - { at: 3002ms, operator: reassign, to: { nodes: [broker-4, broker-3, broker-1, broker-2] }, partition: t2/3 }
  - { at: 3s, operator: rolling_restart, down_for: 2ms, gap: 1094ms }
  - { at: 3342ms, fault: reset_connections, target: all }

expect:
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 2 }

checks:
  porcupine: 100%
