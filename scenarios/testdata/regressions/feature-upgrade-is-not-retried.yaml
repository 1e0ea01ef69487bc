# Rule: An operator repeats a feature upgrade for as long as the software is being rolled out.
name: feature-upgrade-is-not-retried
description: "A random cluster under random load and random faults."
seed: 4294967295
duration: 83s
settle: 75s

cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    count: 6
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 10000
      controlled.shutdown.enable: false
      max.incremental.fetch.session.cache.slots: 2
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 15000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 3750
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.snapshot.update.records.per.snapshot: 3
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 14000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 4666
      controller.quorum.election.timeout.ms: 3000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      windtunnel.kafka.release: 3.6
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 2ms, jitter: 8ms }
    dns_cache: 5s
  disks: { write_latency: 1ms, sync_latency: 0ns }

topics:
  t1:
    partitions: 1
    replication.factor: 5
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
      segment.ms: 10000
      segment.jitter.ms: 1500
      segment.index.bytes: 48
      cleanup.policy: "compact,delete"
      min.cleanable.dirty.ratio: 0.01
      delete.retention.ms: 600000
      max.compaction.lag.ms: 6000
      flush.messages: 50
      flush.ms: 500
      preallocate: true
      segment.bytes: 1048576
      max.message.bytes: 20000

workload:
  producers:
    - name: p1
      topic: t1
      executor: shared-iterations
      records: 27
      message_size: 100B
      keys: { distribution: zipf, cardinality: 1 }
      batch_records: 1
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 5
        linger.ms: 200
        compression.type: zstd
        request.timeout.ms: 3000
        delivery.timeout.ms: 16000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
  consumers:
    - name: c1
      group: g1
      topic: [t1]
      processing_time: 100us
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 11000
        heartbeat.interval.ms: 3666
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: earliest
        enable.auto.commit: true
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        max.poll.interval.ms: 8000
    - name: c2
      group: g2
      count: 3
      topic: [t1]
      processing_time: 100us
      start_at: 2s
      instance_ids: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1000
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        isolation.level: read_committed
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    - name: c3
      group: g3
      count: 3
      topic: [t1]
      processing_time: 100us
      instance_ids: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1200
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: latest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        max.poll.records: 200
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 50
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000

timeline:
  - { at: 3849ms, for: 574ms, fault: partition, target: { node: broker-3 }, shape: isolate }
  - { at: 4623ms, operator: upgrade, gap: 507ms, software: 4.4 }
  - { at: 4625ms, operator: upgrade, release_version: 4.4 }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 1 }

checks:
  porcupine: 100%
