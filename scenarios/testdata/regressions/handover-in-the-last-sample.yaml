name: handover-in-the-last-sample
description: "An upgrade outlasts the run, whose last sample meets the return of the preferred leaders."
seed: 108
duration: 37s
settle: 75s

cluster:
  zones: [a, b]
  controllers: { count: 1 }
  brokers:
    per_zone: 3
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=1"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 10000
      group.initial.rebalance.delay.ms: 0
      leader.imbalance.check.interval.seconds: 5
      metadata.log.max.record.bytes.between.snapshots: 2048
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 8000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 1333
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.snapshot.update.records.per.snapshot: 50
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 7000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 1400
      controller.quorum.election.timeout.ms: 300
      controller.quorum.fetch.timeout.ms: 1000
      replica.fetch.response.max.bytes: 30000
      replica.socket.timeout.ms: 4000
      request.timeout.ms: 4000
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      windtunnel.kafka.release: 4.2
    liveness_probe: { kill_unless_serving_after: 26s }
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 30ms, jitter: 20ms, bandwidth: 20Mbit }
    links:
      - { between: [b, a], link: { latency: 33ms } }
    flow: 100Mbit
    dns_cache: 5s
  disks: { write_latency: 1ms, sync_latency: 0ns, queue_depth: 1, capacity: 1TiB }

topics:
  t1:
    partitions: 5
    replication.factor: 5
    config:
      min.insync.replicas: 2
      segment.ms: 2000
      index.interval.bytes: 64
      flush.ms: 500
      compression.type: zstd
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 1048576
      max.message.bytes: 20000
  t2:
    partitions: 4
    replication.factor: 3
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
      segment.ms: 2000
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      segment.index.bytes: 48
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.5
      delete.retention.ms: 40000
      flush.ms: 500
      compression.type: producer
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 1048576
      max.message.bytes: 20000

workload:
  producers:
    - name: p1
      topic: t1
      executor: constant-vus
      vus: 1
      think_time: 32ms
      message_size: 1kB
      keys: { distribution: zipf, cardinality: 51 }
      batch_records: 1
      start_at: 22s
      config:
        acks: all
        enable.idempotence: true
        linger.ms: 200
        batch.size: 65536
        request.timeout.ms: 5000
        delivery.timeout.ms: 33000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        reconnect.backoff.max.ms: 50
    - name: p2
      topic: t2
      executor: constant-arrival-rate
      rate: 111/s
      message_size: 1kB
      keys: { distribution: zipf, cardinality: 142 }
      batch_records: 1
      start_at: 3s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 2147483647
        linger.ms: 200
        batch.size: 65536
        compression.type: zstd
        request.timeout.ms: 3000
        delivery.timeout.ms: 31000
        max.block.ms: 10000
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
  consumers:
    - name: c1
      group: g1
      count: 2
      zone: b
      topic: [t1, t2]
      instance_ids: true
      config:
        session.timeout.ms: 9000
        heartbeat.interval.ms: 1500
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 50
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 50
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    - name: c2
      group: g2
      count: 2
      topic: [t1]
      copy_to: t2
      processing_time: 100us
      start_at: 12s
      stalls:
        - { at: 12657ms, for: 21ms }
        - { at: 19291ms, for: 553ms }
      instance_ids: true
      racks: true
      config:
        group.protocol: consumer
        group.remote.assignor: range
        auto.offset.reset: earliest
        enable.auto.commit: false
        isolation.level: read_committed
        max.poll.records: 200
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        max.poll.interval.ms: 15000
      state: { size: 200kB, volume: persistent, restore_rate: 200kB, updates: 10% }
    - name: c3
      group: g3
      count: 2
      topic: [t1, t2]
      pauses:
        - { at: 1548ms, for: 9ms }
        - { at: 2269ms, for: 444ms }
      instance_ids: true
      config:
        session.timeout.ms: 15000
        heartbeat.interval.ms: 3750
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.CooperativeStickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
      on_error: exit
      restart_backoff: 1s..4s
      termination_grace_period: 5s
      liveness_probe: { kill_unless_serving_after: 2m }

timeline:
  - { at: 17508ms, operator: resize_disk, target: { node: broker-6 }, capacity: 2TiB }
  - { at: 3145ms, operator: scale, target: { clients: c1 }, count: 1 }
  - { at: 4828ms, operator: upgrade, down_for: 1s, wait_for: ready, gap: 606ms, software: 4.4 }
  - { at: 7929ms, operator: upgrade, release_version: 4.4 }
  - { at: 3322ms, for: 4297ms, fault: zone_outage, target: { zone: b } }
  - { at: 5470500us, fault: disk, target: { nodes: [broker-4, broker-5, broker-6] }, lose: true }

expect:
  safety: [all_read]
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
    stable_groups: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 2 }
