# Rule: A decommission moves a replica again if a concurrent move has put it back.
name: put-back-on-one-who-leaves
description: "A random cluster under random load and random faults."
seed: 6500
duration: 58s
settle: 75s

cluster:
  zones: [a, b, c, d, e]
  controllers: { nodes: [b] }
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=1"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 4000
      group.initial.rebalance.delay.ms: 0
      leader.imbalance.check.interval.seconds: 20
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      max.incremental.fetch.session.cache.slots: 0
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 10000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 3333
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.state.topic.prune.interval.ms: 2000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 15000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 5000
      controller.quorum.election.timeout.ms: 300
      controller.quorum.fetch.timeout.ms: 1000
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.socket.timeout.ms: 4000
      request.timeout.ms: 4000
      log.flush.offset.checkpoint.interval.ms: 1000
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 20ms, jitter: 1ms }
    dns_cache: 5s
  disks: { write_latency: 1ms, flush: "every 20" }

topics:
  t1:
    partitions: 8
    replication.factor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      index.interval.bytes: 64
      cleanup.policy: "compact,delete"
      min.cleanable.dirty.ratio: 0.5
      segment.ms: 4000
      delete.retention.ms: 1000
      min.compaction.lag.ms: 5000
      max.compaction.lag.ms: 6000
      compression.type: producer
      message.timestamp.type: LogAppendTime
      segment.bytes: 4194304
      max.message.bytes: 20000
  t2:
    partitions: 6
    replication.factor: 5
    config:
      min.insync.replicas: 3
      segment.ms: 10000
      index.interval.bytes: 64
      segment.index.bytes: 400
      compression.type: zstd
      preallocate: true
      max.message.bytes: 20000

workload:
  producers:
    - name: p1
      zone: a
      topic: t1
      executor: ramping-arrival-rate
      rate: 0/s
      stages:
        - { duration: 3s, target: 2/s }
        - { duration: 7s, target: 21/s }
        - { duration: 10s, target: 36/s }
      message_size: 1kB
      keys: { distribution: hot, cardinality: 720 }
      tombstones: 40%
      batch_records: 7
      config:
        acks: all
        enable.idempotence: false
        compression.type: none
        request.timeout.ms: 3000
        delivery.timeout.ms: 11000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p2
      count: 2
      topic: t1
      executor: constant-vus
      vus: 1
      think_time: 20ms
      message_size: 32B
      keys: { distribution: zipf, cardinality: 2 }
      tombstones: 5%
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        retries: 2147483647
        linger.ms: 0
        batch.size: 500
        request.timeout.ms: 10000
        delivery.timeout.ms: 14000
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    - name: c1
      group: g1
      count: 3
      topic: [t1, t2]
      processing_time: 100us
      start_at: 40s
      stop_at: 44s
      stalls:
        - { at: 40197ms, for: 793ms }
      config:
        session.timeout.ms: 9000
        heartbeat.interval.ms: 1500
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.StickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        metadata.max.age.ms: 2000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
    - name: c2
      group: g2
      count: 2
      zone: b
      topic: [t1]
      copy_to: t2
      racks: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1500
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 200
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        max.poll.interval.ms: 15000
    - name: c3
      group: g3
      count: 3
      topic: [t1, t2]
      pauses:
        - { at: 3ms, for: 7ms }
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1500
        partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        isolation.level: read_committed
        max.poll.records: 200
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 20000
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000

timeline:
  - { at: 4276ms, operator: move_leader, to: { node: broker-5 }, partition: t1/5 }
  - { at: 3092ms, operator: add_brokers, zones: [a] }
  - { at: 3096ms, operator: decommission, target: { node: broker-4 } }
  - at: 3224ms
    for: 2538ms
    fault: link
    between: [[broker-1, broker-3, broker-4, controller-1], [broker-2, broker-5]]
    latency: 422ms
    jitter: 4ms
    loss: 1%
    duplicate: 3%
    corrupt: 4%
    bandwidth: 1Mbit

expect:
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 1 }

checks:
  porcupine: 100%
