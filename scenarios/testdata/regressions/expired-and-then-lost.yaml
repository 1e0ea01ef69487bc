# Rule: Records that retention deleted unread cannot be verified, also after a lost disk has taken the log start back.
name: expired-and-then-lost
description: "A random cluster under random load and random faults."
seed: 104
duration: 23s
settle: 75s

cluster:
  zones: [a]
  controllers: { count: 1 }
  brokers:
    nodes: [a]
    config:
      offsets.topic.replication.factor: 1
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 2
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 6000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 1500
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 1
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 1
      share.coordinator.snapshot.update.records.per.snapshot: 3
      share.coordinator.state.topic.prune.interval.ms: 2000
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 13000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 3250
      controller.quorum.election.timeout.ms: 300
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.fetch.response.max.bytes: 30000
      replica.socket.timeout.ms: 4000
      request.timeout.ms: 4000
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 6ms, bandwidth: 1Gbit }
    interface: 100Mbit
    dns_cache: 5s
  disks: { sync_latency: 10ms, flush: "every 20" }

topics:
  t1:
    partitions: 6
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      segment.index.bytes: 400
      retention.ms: 30000
      file.delete.delay.ms: 1000
      retention.bytes: 20000
      message.timestamp.type: LogAppendTime
      preallocate: true
      max.message.bytes: 20000
  dlq.g2:
    partitions: 2
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      segment.index.bytes: 400
      file.delete.delay.ms: 1000
      message.timestamp.type: LogAppendTime
      preallocate: true
      max.message.bytes: 20000
      errors.deadletterqueue.group.enable: true

groups:
  g2:
    config:
      share.auto.offset.reset: earliest
      share.record.lock.duration.ms: 15000
      share.isolation.level: read_committed
      errors.deadletterqueue.topic.name: dlq.g2
      errors.deadletterqueue.copy.record.enable: false

workload:
  producers:
    - name: p1
      count: 3
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 27ms
      message_size: 100B
      keys: { distribution: uniform, cardinality: 455 }
      tombstones: 5%
      batch_records: 1
      start_at: 12s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        compression.type: lz4
        request.timeout.ms: 7000
        delivery.timeout.ms: 9000
        buffer.memory: 200000
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p2
      count: 3
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 76ms
      message_size: 100B
      batch_records: 1
      transaction: { every: 30ms, abort: 30% }
      start_at: 12s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        retries: 2147483647
        batch.size: 500
        compression.type: gzip
        request.timeout.ms: 3000
        delivery.timeout.ms: 11000
        buffer.memory: 200000
        partitioner.ignore.keys: true
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        transaction.timeout.ms: 10000
    - name: p3
      count: 2
      zone: a
      topic: t1
      executor: shared-iterations
      records: 774
      message_size: 1kB
      keys: { distribution: uniform, cardinality: 178 }
      batch_records: 1
      transaction: { every: 250ms }
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        retries: 2147483647
        linger.ms: 20
        compression.type: lz4
        request.timeout.ms: 7000
        delivery.timeout.ms: 11000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        socket.connection.setup.timeout.ms: 1000
        transaction.timeout.ms: 3000
  consumers:
    - name: c1
      group: g1
      topic: [t1]
      on_poison_pill: skip
      start_at: 5s
      stop_at: 6s
      racks: true
      config:
        session.timeout.ms: 8000
        heartbeat.interval.ms: 2666
        partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        max.poll.records: 50
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 2000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
    - name: c2
      group: g2
      share: true
      reject: 1%
      renew: true
      count: 3
      zone: a
      topic: [t1]
      pauses:
        - { at: 156ms, for: 12ms }
      config:
        share.acquire.mode: record_limit
        fetch.max.wait.ms: 50
        max.poll.records: 200
        max.partition.fetch.bytes: 60000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
    - name: c3
      group: g3
      count: 3
      zone: a
      topic: [t1]
      on_poison_pill: skip
      instance_ids: true
      racks: true
      config:
        group.protocol: consumer
        group.remote.assignor: uniform
        auto.offset.reset: latest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000

timeline:
  - { at: 3003ms, operator: rolling_restart, wait_for: ready, gap: 1462ms }
  - { at: 16537ms, for: 2229ms, fault: zone_outage, target: { zone: a } }
  - { at: 17651500us, fault: disk, target: { node: broker-1 }, lose: true }
  - { at: 20s, fault: poison_pill, partition: t1/5 }
  - { at: 20s, for: 916ms, fault: zone_outage, target: { zone: a } }
  - { at: 3033ms, for: 14707ms, fault: partition, between: [[broker-1], [controller-1]] }
  - { at: 3412ms, for: 3ms, fault: power_loss, target: { leader_of: dlq.g2/1 } }

expect:
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 6 }

checks:
  porcupine: 100%
