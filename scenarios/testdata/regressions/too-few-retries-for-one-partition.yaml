# Rule: Too few retries explain a transactional producer that cannot write one partition, although it commits in the others.
name: too-few-retries-for-one-partition
description: "The markers of a distant partition take longer than three retries of the next transaction."
duration: 2m27s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers: { count: 1 }
  brokers:
    nodes: [a, a, b, a, a, a, b, a, a]
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      group.initial.rebalance.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 5
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 6000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 1000
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.snapshot.update.records.per.snapshot: 3
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 7000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 1166
      controller.quorum.election.timeout.ms: 3000
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      log.flush.start.offset.checkpoint.interval.ms: 1000
      remote.log.storage.system.enable: true
      rlmm.config.remote.log.metadata.topic.replication.factor: 3
      rlmm.config.remote.log.metadata.topic.num.partitions: 1
      rlmm.config.remote.log.metadata.topic.min.isr: 1
      remote.log.manager.task.interval.ms: 300
      remote.log.manager.expiration.thread.pool.size: 1
      remote.log.manager.fetch.max.bytes.per.second: 1000000
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 30ms, jitter: 5ms, bandwidth: 1Gbit }
    links:
      - { between: [a, b], link: { latency: 80ms } }
    interface: 100Mbit
    dns_cache: 0ns
  disks: { sync_latency: 10ms }
  object_store: { timeout: 3s }

topics:
  t1:
    partitions: 1
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      message.timestamp.type: LogAppendTime
      segment.bytes: 1048576
      remote.storage.enable: true
      segment.ms: 4000
      local.retention.ms: 1000
      local.retention.bytes: 1
  t2:
    partitions: 6
    replication.factor: 2
    config:
      min.insync.replicas: 2
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      segment.index.bytes: 400
      message.timestamp.type: LogAppendTime
      preallocate: true
      remote.storage.enable: true
      segment.ms: 2000
      local.retention.ms: 6000
      local.retention.bytes: 1

workload:
  producers:
    - name: p1
      count: 2
      topic: t2
      executor: constant-vus
      vus: 2
      think_time: 20ms
      message_size: 1kB
      batch_records: 1
      transaction: { every: 1682ms, abort: 30% }
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 3
        linger.ms: 200
        compression.type: lz4
        request.timeout.ms: 10000
        delivery.timeout.ms: 14000
        max.block.ms: 2000
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 2000
        retry.backoff.ms: 10
        transaction.timeout.ms: 10000
  consumers:
    - name: c1
      group: g1
      zone: b
      topic: [t1]
      config:
        session.timeout.ms: 8000
        heartbeat.interval.ms: 2666
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.RoundRobinAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 20000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 8000
    - name: c2
      group: g2
      count: 2
      topic: [t2]
      racks: true
      config:
        session.timeout.ms: 12000
        heartbeat.interval.ms: 4000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.StickyAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 1000
        metadata.max.age.ms: 2000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
    - name: late
      group: late
      topic: [t1]
      start_at: 15001ms
      config:
        session.timeout.ms: 10000
        auto.offset.reset: earliest
        max.poll.interval.ms: 15000
        isolation.level: read_committed
        max.partition.fetch.bytes: 60000

timeline:
  - { at: 3003ms, operator: scale, target: { clients: c1 }, count: 2 }
  - { at: 16219ms, for: 6627ms, fault: stress, target: { random: 6 }, cpu: 2% }
  - { at: 23063ms, for: 4320ms, fault: hold_rpc, api: Fetch, from: brokers, to: majority }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 2 }
