name: in-sync-right-after-a-restore
description: "A follower joins the ISR with nothing but the state from the object store, which must be synced by then."
seed: 0
duration: 65s
settle: 75s

cluster:
  zones: [a, b, c, d]
  controllers: { count: 3 }
  brokers:
    per_zone: 2
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 10000
      leader.imbalance.check.interval.seconds: 20
      replica.fetch.max.bytes: 262144
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 7000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 1750
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 1
      share.coordinator.state.topic.prune.interval.ms: 2000
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 11000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 3666
      controller.quorum.election.timeout.ms: 3000
      replica.fetch.wait.max.ms: 50
      replica.fetch.backoff.ms: 100
      replica.socket.timeout.ms: 4000
      request.timeout.ms: 4000
      log.flush.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
      producer.id.expiration.ms: 20000
      producer.id.expiration.check.interval.ms: 3000
      remote.log.storage.system.enable: true
      rlmm.config.remote.log.metadata.topic.replication.factor: 3
      rlmm.config.remote.log.metadata.topic.num.partitions: 1
      remote.log.manager.task.interval.ms: 1000
      follower.fetch.last.tiered.offset.enable: true
      remote.log.manager.copier.thread.pool.size: 2
      remote.log.reader.threads: 2
      remote.fetch.max.wait.ms: 2000
    heap: 256MiB
    tls: true
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 26ms, jitter: 11ms, bandwidth: 20Mbit }
    links:
      - { between: [c, c], link: { latency: 20ms } }
    flow: 100Mbit
    dns_cache: 0ns
  disks: { write_latency: 0ns, sync_latency: 10ms, queue_depth: 1, flush: before_ack }
  object_store: { timeout: 3s }

topics:
  t1:
    partitions: 5
    replication.factor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      index.interval.bytes: 1024
      segment.index.bytes: 400
      preallocate: true
      segment.bytes: 1048576
      remote.storage.enable: true
      segment.ms: 2000
      local.retention.ms: 6000
  dlq.g3:
    partitions: 2
    replication.factor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      index.interval.bytes: 1024
      segment.index.bytes: 400
      preallocate: true
      segment.bytes: 1048576
      remote.storage.enable: true
      segment.ms: 2000
      local.retention.ms: 6000
      errors.deadletterqueue.group.enable: true

groups:
  g3:
    config:
      share.auto.offset.reset: earliest
      share.record.lock.duration.ms: 15000
      share.delivery.count.limit: 10
      share.isolation.level: read_committed
      share.partition.max.record.locks: 100
      errors.deadletterqueue.topic.name: dlq.g3
      errors.deadletterqueue.copy.record.enable: false

workload:
  producers:
    - name: p1
      count: 2
      zone: b
      topic: t1
      executor: shared-iterations
      records: 1003
      message_size: 100B
      keys: { distribution: sequential, cardinality: 14 }
      transaction: { every: 871ms, abort: 30% }
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 3
        compression.type: lz4
        request.timeout.ms: 3000
        delivery.timeout.ms: 16000
        buffer.memory: 200000
        max.block.ms: 2000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
        transaction.timeout.ms: 3000
    - name: p2
      topic: t1
      executor: shared-iterations
      records: 2
      message_size: 1kB
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        linger.ms: 20
        batch.size: 0
        request.timeout.ms: 8000
        delivery.timeout.ms: 21000
        max.block.ms: 2000
        partitioner.ignore.keys: true
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: leaker
      topic: t1
      executor: constant-arrival-rate
      rate: 5/s
      message_size: 32B
      keys: { distribution: uniform }
      start_at: 50086ms
      for: 10001ms
      new_clients: { rate: 800/s, leak: true, connections: 10 }
  consumers:
    - name: c1
      group: g1
      count: 3
      zone: a
      topic: [t1]
      stop_at: 1s
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 9000
        heartbeat.interval.ms: 1800
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        fetch.min.bytes: 1
        fetch.max.wait.ms: 2000
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    - name: c2
      group: g2
      topic: [t1]
      processing_time: 100us
      pauses:
        - { at: 4125ms, for: 3209ms }
      instance_ids: true
      config:
        session.timeout.ms: 8000
        heartbeat.interval.ms: 1333
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        fetch.min.bytes: 2000
        fetch.max.wait.ms: 2000
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    - name: c3
      group: g3
      share: true
      reject: 1%
      zone: a
      topic: [t1]
      processing_time: 5ms
      config:
        fetch.max.wait.ms: 50
        max.partition.fetch.bytes: 60000
        reconnect.backoff.max.ms: 50
    - name: late
      group: late
      topic: [t1]
      start_at: 36423ms
      config:
        session.timeout.ms: 10000
        auto.offset.reset: earliest
        isolation.level: read_committed
        max.partition.fetch.bytes: 60000

timeline:
  - { at: 60086ms, for: 1s, fault: kill, target: { clients: leaker } }
  - { at: 3456ms, operator: scale, target: { clients: c3 }, count: 2 }
  - { at: 6550ms, for: 15313ms, fault: partition, shape: bridge }
  - { at: 5691ms, operator: add_brokers, zones: [c] }
  - { at: 5951ms, operator: decommission, target: { node: broker-1 } }

expect:
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 2 }
