# Rule: Offset expiry counts from when the coordinator last kept a member, not from when the member learned of its
# removal.
name: expired-while-it-believed-itself-a-member
description: "A random cluster under random load and random faults."
seed: 52
duration: 61s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers: { nodes: [b, a, b] }
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 2
      transaction.state.log.replication.factor: 2
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=1"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 4000
      group.initial.rebalance.delay.ms: 0
      leader.imbalance.check.interval.seconds: 20
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 0
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 6000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 2000
      share.coordinator.state.topic.replication.factor: 2
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 1
      share.coordinator.snapshot.update.records.per.snapshot: 3
      share.coordinator.state.topic.prune.interval.ms: 2000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 15000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 2500
      controller.quorum.election.timeout.ms: 3000
      controller.quorum.fetch.timeout.ms: 5000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 2000
      replica.fetch.response.max.bytes: 30000
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      offsets.retention.minutes: 1
      offsets.retention.check.interval.ms: 5000
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 6ms, jitter: 4ms, bandwidth: 20Mbit }
    interface: 100Mbit
    dns_cache: 5s
  disks: { flush: "every 1" }

topics:
  t1:
    partitions: 2
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.ms: 2000
      retention.ms: 8000
      file.delete.delay.ms: 1000
      retention.bytes: 20000
      preallocate: true
      segment.bytes: 4194304
  t2:
    partitions: 1
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.ms: 2000
      index.interval.bytes: 1024
      compression.type: lz4
      message.timestamp.type: LogAppendTime
      segment.bytes: 4194304
      max.message.bytes: 20000

workload:
  producers:
    - name: p1
      count: 2
      topic: t2
      executor: shared-iterations
      records: 2
      message_size: 1kB
      keys: { distribution: hot, cardinality: 194 }
      tombstones: 5%
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        retries: 3
        linger.ms: 200
        compression.type: snappy
        request.timeout.ms: 7000
        delivery.timeout.ms: 10000
        max.block.ms: 10000
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    - name: c1
      group: g1
      count: 3
      topic: [t2]
      stop_at: 1s
      racks: true
      config:
        session.timeout.ms: 9000
        heartbeat.interval.ms: 3000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        max.poll.records: 50
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 8000

timeline:
  - { at: 14507ms, fault: clock, target: majority, bump: "-2591827200ms" }
  - { at: 3s, fault: reset_connections, target: one }
  - { at: 3026ms, for: 8ms, fault: kill, target: { clients: p1 } }
  - { at: 7860ms, for: 1ms, fault: partition, between: [[broker-1], [broker-2, controller-1]] }
  - { at: 3001ms, for: 9ms, fault: pause, target: one }
  - at: 3s
    for: 3ms
    fault: link
    between: [[broker-1], [broker-2, controller-1, controller-2, controller-3]]
    latency: 1ms
    jitter: 56ms
    loss: 6%
    duplicate: 2%
    reorder: 5%
    corrupt: 4%
    bandwidth: 100kbit

expect:
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 6 }
