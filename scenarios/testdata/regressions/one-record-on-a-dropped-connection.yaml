# Rule: A producer can lose its only record to a dropped connection, which is no fault of the broker.
name: one-record-on-a-dropped-connection
description: "A random cluster under random load and random faults."
seed: 15
duration: 59s
settle: 75s

cluster:
  zones: [a, b]
  controllers: { count: 3 }
  brokers:
    count: 1
    config:
      offsets.topic.replication.factor: 1
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 4000
      group.initial.rebalance.delay.ms: 0
      leader.imbalance.check.interval.seconds: 5
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 0
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 9000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 1800
      share.coordinator.state.topic.replication.factor: 1
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.snapshot.update.records.per.snapshot: 3
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 12000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 2400
      controller.quorum.election.timeout.ms: 300
      controller.quorum.fetch.timeout.ms: 5000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 2000
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
      offsets.retention.minutes: 1
      offsets.retention.check.interval.ms: 5000
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 2ms, jitter: 13ms, bandwidth: 1Gbit }
    idle_timeout: 9s
    dns_cache: 5s
  disks: { flush: before_ack }

topics:
  t1:
    partitions: 7
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.ms: 10000
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      segment.bytes: 1048576
  t2:
    partitions: 1
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.jitter.ms: 1500
      retention.ms: 8000
      file.delete.delay.ms: 0
      message.timestamp.type: LogAppendTime
      segment.bytes: 1048576
      max.message.bytes: 20000
  doomed: { partitions: 1, replication.factor: 1 }
  doomed-copies: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - name: p1
      topic: t2
      executor: constant-vus
      vus: 1
      think_time: 33ms
      message_size: 32B
      keys: { distribution: uniform, cardinality: 339 }
      tombstones: 5%
      batch_records: 7
      config:
        acks: 0
        enable.idempotence: false
        retries: 0
        batch.size: 0
        request.timeout.ms: 9000
        delivery.timeout.ms: 20000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
    - name: p2
      topic: t1
      executor: shared-iterations
      records: 1
      message_size: 32B
      keys: { distribution: hot, cardinality: 2 }
      tombstones: 40%
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        batch.size: 65536
        request.timeout.ms: 5000
        delivery.timeout.ms: 7000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 20000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
    - name: doomed
      topic: doomed
      executor: constant-arrival-rate
      rate: 10/s
      message_size: 32B
      transaction: { every: 12s }
      config: { transaction.timeout.ms: 1000 }
  consumers:
    - name: c1
      group: g1
      count: 3
      topic: [t1, t2]
      processing_time: 100us
      stalls:
        - { at: 1ms, for: 2ms }
      instance_ids: true
      config:
        session.timeout.ms: 7000
        heartbeat.interval.ms: 1400
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.CooperativeStickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
    - name: c2
      group: g2
      count: 2
      zone: b
      topic: [t1, t2]
      pauses:
        - { at: 5ms, for: 16ms }
      instance_ids: true
      racks: true
      config:
        group.protocol: consumer
        group.remote.assignor: range
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        max.poll.interval.ms: 8000
    - name: c2-other
      group: g2
      count: 2
      zone: b
      topic: [t1, t2]
      stop_at: 4s
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 10000
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        max.poll.interval.ms: 8000

expect:
  loss: predicted
  minimums: { acked: 0 }
