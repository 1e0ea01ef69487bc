name: assignment-outlasts-its-epoch
description: "A member's commit waits for a coordinator. The member then applies an assignment that a newer epoch has replaced."
seed: 34
duration: 37s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a, b, c, d, e]
  controllers: { nodes: [c, b, a] }
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      max.incremental.fetch.session.cache.slots: 0
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 2333
      controller.quorum.election.timeout.ms: 3000
      controller.quorum.fetch.timeout.ms: 5000
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.fetch.backoff.ms: 100
      log.flush.offset.checkpoint.interval.ms: 1000
      remote.log.storage.system.enable: true
      rlmm.config.remote.log.metadata.topic.num.partitions: 1
      remote.log.manager.task.interval.ms: 4000
      windtunnel.kafka.release: 4.0
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 25ms, jitter: 15ms, bandwidth: 20Mbit }
    links:
      - { between: [d, e], link: { latency: 20ms } }
    interface: 100Mbit
  disks: { sync_latency: 10ms, queue_depth: 1, flush: before_ack }
  object_store: { upload_latency: 10ms }

topics:
  t1:
    partitions: 2
    replication.factor: 4
    config:
      min.insync.replicas: 3
      unclean.leader.election.enable: false
      segment.jitter.ms: 1500
      index.interval.bytes: 1024
      segment.index.bytes: 400
      segment.bytes: 4194304
      max.message.bytes: 20000
      remote.storage.enable: true
      segment.ms: 4000
      local.retention.ms: 1000
      local.retention.bytes: 10000
      remote.copy.lag.ms: "-1"
    history: { size: 400kB, message_size: 1kB, age: 7s }
  t2:
    partitions: 6
    replication.factor: 3
    config:
      min.insync.replicas: 3
      unclean.leader.election.enable: false
      segment.ms: 2000
      segment.jitter.ms: 1500
      index.interval.bytes: 1024
      segment.index.bytes: 400
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.5
      delete.retention.ms: 1000
      message.timestamp.type: LogAppendTime
      preallocate: true

quotas:
  - { client: p1, producer_byte_rate: 20kB }

workload:
  producers:
    - name: p1
      count: 2
      topic: t2
      executor: shared-iterations
      records: 2
      message_size: 32B
      keys: { distribution: zipf, cardinality: 1 }
      tombstones: 5%
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        linger.ms: 0
        batch.size: 500
        compression.type: zstd
        request.timeout.ms: 3000
        delivery.timeout.ms: 4000
        max.block.ms: 2000
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 2000
    - name: p2
      count: 3
      zone: c
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 22ms
      message_size: 32B
      keys: { distribution: uniform, cardinality: 951 }
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        retries: 3
        linger.ms: 200
        batch.size: 0
        request.timeout.ms: 2000
        delivery.timeout.ms: 12000
        max.block.ms: 2000
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p3
      count: 3
      topic: t1
      executor: constant-arrival-rate
      rate: 148/s
      message_size: 32B
      keys: { distribution: uniform, cardinality: 172 }
      tombstones: 5%
      transaction: { every: 8ms }
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        linger.ms: 200
        compression.type: lz4
        request.timeout.ms: 10000
        delivery.timeout.ms: 16000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        socket.connection.setup.timeout.ms: 1000
        transaction.timeout.ms: 10000
  consumers:
    - name: c1
      group: g1
      count: 2
      topic: [t1, t2]
      pauses:
        - { at: 5247ms, for: 34ms }
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 2000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: latest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        max.poll.records: 200
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 1000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
    - name: c1-other
      group: g1
      count: 2
      topic: [t1, t2]
      instance_ids: true
      racks: true
      config:
        group.protocol: consumer
        auto.offset.reset: latest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        max.poll.records: 200
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 1000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
      new_clients: { rate: 14/s, connections: 1 }
    - name: c3
      group: g3
      count: 3
      topic: [t1, t2]
      processing_time: 100us
      pauses:
        - { at: 5049ms, for: 1349ms }
      instance_ids: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1200
        partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        max.poll.records: 50
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 20000
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000

timeline:
  - { at: 3007ms, operator: alter_quota, quota: { client: p1 } }
  - { at: 3s, operator: upgrade, gap: 1ms, software: 4.4 }
  - { at: 3023ms, operator: upgrade, release_version: 4.4 }
  - { at: 35156ms, operator: add_partitions, topic: t2, partitions: 9 }

expect:
  loss: predicted
  minimums: { acked: 0 }
