# Rule: The cleaner gives up on a segment whose file is too short, instead of reading it for ever.
name: storm-after-a-truncated-file
description: "A random cluster under random load and random faults."
seed: 166321
duration: 20s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a, b, c, d]
  controllers: { count: 1 }
  brokers:
    per_zone: 2
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 4000
      group.initial.rebalance.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 20
      replica.high.watermark.checkpoint.interval.ms: 1000
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 12000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 3000
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.state.topic.prune.interval.ms: 2000
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 11000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 2750
      controller.quorum.election.timeout.ms: 3000
      controller.quorum.fetch.timeout.ms: 5000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.fetch.backoff.ms: 100
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
      offsets.retention.minutes: 1
      offsets.retention.check.interval.ms: 5000
      advertised.listeners: "PLAINTEXT://POD_IP:9092"
    liveness_probe: { kill_unless_serving_after: 32s }
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 3ms, jitter: 1ms, bandwidth: 1Gbit }
    links:
      - { between: [a, a], link: { latency: 21ms } }
    idle_timeout: 19s
    dns_cache: 5s
  disks: { write_latency: 0ns }

topics:
  t1:
    partitions: 8
    replication.factor: 4
    config:
      min.insync.replicas: 3
      segment.ms: 10000
      segment.jitter.ms: 1500
      index.interval.bytes: 1024
      segment.index.bytes: 48
      retention.ms: 8000
      file.delete.delay.ms: 0
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.01
      delete.retention.ms: 600000
      max.compaction.lag.ms: 6000
      flush.ms: 500
      preallocate: true
      segment.bytes: 1048576

workload:
  producers:
    - name: p1
      count: 3
      zone: a
      topic: t1
      executor: constant-arrival-rate
      rate: 97/s
      message_size: 100B
      keys: { distribution: zipf, cardinality: 197 }
      tombstones: 5%
      batch_records: 7
      start_at: 9s
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        retries: 3
        batch.size: 0
        compression.type: lz4
        request.timeout.ms: 3000
        delivery.timeout.ms: 5000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
    - name: p2
      topic: t1
      executor: ramping-arrival-rate
      rate: 56/s
      stages:
        - { duration: 2s, target: 200/s }
        - { duration: 1s, target: 192/s }
      message_size: 32B
      keys: { distribution: hot, cardinality: 8 }
      batch_records: 7
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 2147483647
        linger.ms: 0
        batch.size: 500
        request.timeout.ms: 8000
        delivery.timeout.ms: 36000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
  consumers:
    - name: c1
      group: g1
      topic: [t1]
      processing_time: 100us
      pauses:
        - { at: 5ms, for: 1ms }
        - { at: 6ms, for: 14ms }
      config:
        group.protocol: consumer
        group.remote.assignor: uniform
        auto.offset.reset: earliest
        enable.auto.commit: true
        isolation.level: read_committed
        max.poll.records: 200
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
    - name: c2
      group: g2
      count: 2
      zone: b
      topic: [t1]
      processing_time: 100us
      start_at: 4s
      pauses:
        - { at: 4001ms, for: 2ms }
      racks: true
      config:
        session.timeout.ms: 12000
        heartbeat.interval.ms: 4000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RoundRobinAssignor
        auto.offset.reset: latest
        enable.auto.commit: true
        max.poll.records: 200
        fetch.max.bytes: 20000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
    - name: c2-other
      group: g2
      count: 2
      zone: b
      topic: [t1]
      processing_time: 100us
      start_at: 4s
      stop_at: 10s
      racks: true
      config:
        group.protocol: consumer
        auto.offset.reset: latest
        enable.auto.commit: true
        max.poll.records: 200
        fetch.max.bytes: 20000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
    - name: c3
      group: g3
      topic: [t1]
      racks: true
      config:
        session.timeout.ms: 8000
        heartbeat.interval.ms: 1333
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 200
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 2000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000

timeline:
  - { at: 3005ms, operator: rolling_restart }
  - { at: 6293ms, fault: disk, target: { leader_of: t1/0 }, truncate: 4KiB }
  - { at: 3s, operator: add_brokers, zones: [b] }
  - { at: 3439ms, operator: decommission, target: { node: broker-3 } }
  - { at: 3001ms, for: 4ms, fault: kill, target: one }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 2 }
