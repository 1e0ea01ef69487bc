name: rejected-beside-damaged-data
description: "A wrong clock has a group's changelog rejected, while a bit is flipped in a partition that it reads."
duration: 29s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a, b, c, d, e]
  controllers: { count: 1 }
  brokers:
    nodes: [d, b]
    config:
      offsets.topic.replication.factor: 2
      transaction.state.log.replication.factor: 2
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=1"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 10000
      leader.imbalance.check.interval.seconds: 5
      replica.high.watermark.checkpoint.interval.ms: 1000
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 2
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 7000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 2333
      share.coordinator.state.topic.replication.factor: 2
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 1
      share.coordinator.state.topic.prune.interval.ms: 2000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 9000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 3000
      controller.quorum.election.timeout.ms: 300
      controller.quorum.fetch.timeout.ms: 1000
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { jitter: 3ms }
    dns_cache: 5s
  disks: { sync_latency: 0ns, queue_depth: 1, flush: "every 1" }

topics:
  t1:
    partitions: 8
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.jitter.ms: 1500
      index.interval.bytes: 1024
      segment.index.bytes: 400
      compression.type: zstd
      message.timestamp.type: LogAppendTime
      preallocate: true
      max.message.bytes: 20000
  t2:
    partitions: 2
    replication.factor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.ms: 10000
      retention.ms: 30000
      file.delete.delay.ms: 0
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.01
      delete.retention.ms: 40000
      compression.type: producer
      message.timestamp.type: LogAppendTime

workload:
  producers:
    - name: p1
      topic: t1
      executor: constant-arrival-rate
      rate: 113/s
      message_size: 100B
      keys: { distribution: hot, cardinality: 3 }
      tombstones: 5%
      batch_records: 7
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        linger.ms: 20
        batch.size: 0
        compression.type: zstd
        request.timeout.ms: 6000
        delivery.timeout.ms: 34000
        buffer.memory: 200000
        max.block.ms: 10000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p2
      count: 2
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 116ms
      message_size: 100B
      keys: { distribution: uniform, cardinality: 188 }
      tombstones: 5%
      batch_records: 1
      transaction: { every: 1850ms, abort: 30% }
      config:
        acks: all
        enable.idempotence: true
        retries: 3
        linger.ms: 200
        batch.size: 0
        compression.type: zstd
        request.timeout.ms: 2000
        delivery.timeout.ms: 11000
        metadata.max.age.ms: 2000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        transaction.timeout.ms: 3000
  consumers:
    - name: c1
      group: g1
      count: 3
      topic: [t1]
      copy_to: t2
      racks: true
      config:
        session.timeout.ms: 13000
        heartbeat.interval.ms: 4333
        partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        max.poll.records: 50
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 1000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
      state: { size: 200kB, volume: persistent, restore_rate: 200kB, updates: 10% }
    - name: c2
      group: g2
      count: 3
      topic: [t1, t2]
      stalls:
        - { at: 5264ms, for: 4456ms }
        - { at: 12482ms, for: 2ms }
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1500
        auto.offset.reset: earliest
        enable.auto.commit: false
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    - name: c3
      group: g3
      topic: [t1, t2]
      start_at: 13s
      pauses:
        - { at: 22126ms, for: 8ms }
        - { at: 22827ms, for: 10ms }
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 10000
        heartbeat.interval.ms: 2000
        auto.offset.reset: earliest
        enable.auto.commit: true
        max.poll.records: 50
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 1000
        metadata.max.age.ms: 2000
        retry.backoff.ms: 10
        max.poll.interval.ms: 15000
      on_error: exit
      restart_backoff: 1s..4s
      termination_grace_period: 2s
      leave_group: false
      liveness_probe: { kill_unless_serving_after: 2m }

timeline:
  - { at: 3002ms, for: 2511ms, fault: slow_application, target: { clients: c2 }, processing_time: 1s }
  - { at: 5066ms, for: 31ms, fault: power_loss, target: { coordinator_of: g2 } }
  - { at: 5099ms, operator: restart, target: { coordinator_of: g2 } }
  - { at: 3888ms, for: 15611ms, fault: stress, target: { leader_of: g1-changelog/1 }, cpu: 52% }
  - { at: 3105ms, fault: reset_connections, target: { leader_of: g1-changelog/6 } }
  - { at: 3006ms, operator: reassign, to: { nodes: [broker-1, broker-2] }, partition: g1-changelog/2, throttle: 1MB }
  - { at: 3009ms, for: 17266ms, fault: auth, target: { leader_of: t2/1 } }
  - { at: 25842ms, fault: clock, target: { follower_of: t2/0 }, bump: "-2591827200ms" }
  - { at: 3307ms, fault: disk, target: { leader_of: t1/2 }, bitflip: 1 }
  - { at: 20969ms, for: 5466ms, fault: auth, target: { clients: p2 } }
  - { at: 26s, for: 98ms, fault: power_loss, target: { leader_of: t2/0 } }
  - { at: 26372ms, operator: restart, target: { leader_of: t2/0 } }
  - { at: 3016ms, for: 3ms, fault: pause, target: { clients: p1-1 } }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 10 }
