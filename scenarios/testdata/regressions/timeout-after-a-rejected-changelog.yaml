name: timeout-after-a-rejected-changelog
description: "A leader with a wrong clock rejects a changelog, so the members crash and their transactions time out."
seed: 28
duration: 20s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { nodes: [c, c, b] }
  brokers:
    nodes: [c, a, a, a, c, c, b, a, c]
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
      group.initial.rebalance.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 5
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 0
      log.cleaner.backoff.ms: 300
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.snapshot.update.records.per.snapshot: 50
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 6000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 1500
      controller.quorum.election.timeout.ms: 300
      replica.fetch.wait.max.ms: 50
      replica.fetch.response.max.bytes: 30000
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      offsets.retention.minutes: 1
      offsets.retention.check.interval.ms: 5000
    liveness_probe: { kill_unless_serving_after: 20s }
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 16ms, jitter: 8ms, bandwidth: 1Gbit }
  disks: { write_latency: 1ms, queue_depth: 1, count: 2 }

topics:
  t1:
    partitions: 6
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.ms: 2000
      segment.jitter.ms: 1500
      segment.index.bytes: 400
      flush.ms: 500
      compression.type: zstd
      message.timestamp.type: LogAppendTime
      preallocate: true
      max.message.bytes: 20000
  t2:
    partitions: 4
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.ms: 2000
      segment.jitter.ms: 1500
      flush.ms: 500
      compression.type: lz4
      message.timestamp.type: LogAppendTime
      segment.bytes: 4194304
      max.message.bytes: 20000
  dlq.g1:
    partitions: 3
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.ms: 2000
      segment.jitter.ms: 1500
      segment.index.bytes: 400
      flush.ms: 500
      compression.type: zstd
      message.timestamp.type: LogAppendTime
      preallocate: true
      max.message.bytes: 20000
      errors.deadletterqueue.group.enable: true

groups:
  g1:
    config:
      share.auto.offset.reset: earliest
      share.record.lock.duration.ms: 15000
      share.isolation.level: read_committed
      share.partition.max.record.locks: 100
      errors.deadletterqueue.topic.name: dlq.g1
      errors.deadletterqueue.copy.record.enable: false

workload:
  producers:
    - name: p1
      zone: c
      topic: t1
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 2s, target: 7/s }
      message_size: 100B
      transaction: { every: 507ms, abort: 30% }
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        retries: 2147483647
        compression.type: none
        request.timeout.ms: 6000
        delivery.timeout.ms: 30000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 2000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        transaction.timeout.ms: 3000
  consumers:
    - name: c1
      group: g1
      share: true
      release: 20%
      reject: 1%
      topic: [t1, t2]
      config:
        fetch.max.wait.ms: 50
        max.poll.records: 200
        max.partition.fetch.bytes: 10000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: c2
      group: g2
      zone: b
      topic: [t1, t2]
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1500
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.RoundRobinAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: earliest
        enable.auto.commit: false
        max.poll.records: 200
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 20000
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
      state: { size: 200kB, volume: persistent, restore_rate: 200kB, updates: 10% }
    - name: c3
      group: g3
      count: 2
      topic: [t1]
      copy_to: t2
      pauses:
        - { at: 15ms, for: 16ms }
        - { at: 32ms, for: 10ms }
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 8000
        heartbeat.interval.ms: 2666
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 10000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
      state: { size: 200kB, restore_rate: 200kB, updates: 10% }

timeline:
  - { at: 3109ms, fault: clock, target: { leader_of: g2-changelog/1 }, bump: "-2589580800ms" }
  - { at: 5461ms, operator: rolling_restart, change_ip: true, down_for: 5s, wait_for: ready, gap: 4ms }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 1 }

checks:
  porcupine: 100%
