# Rule: A dead-letter queue whose leader has a wrong clock may reject its records.
name: letters-from-another-time
description: "A random cluster under random load and random faults."
seed: 173211619
duration: 84s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    count: 9
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=1"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 4000
      leader.imbalance.check.interval.seconds: 5
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 8000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 1600
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.state.topic.prune.interval.ms: 2000
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 6000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 1500
      controller.quorum.election.timeout.ms: 3000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 50
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      replica.socket.timeout.ms: 4000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      offsets.retention.minutes: 1
      offsets.retention.check.interval.ms: 5000
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 5ms, jitter: 19ms }
    interface: 100Mbit
  disks: { write_latency: 1ms, sync_latency: 10ms, flush: before_ack }

topics:
  t1:
    partitions: 8
    replication.factor: 4
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.jitter.ms: 1500
      index.interval.bytes: 1024
      cleanup.policy: "compact,delete"
      min.cleanable.dirty.ratio: 0.5
      segment.ms: 1000
      delete.retention.ms: 600000
      min.compaction.lag.ms: 5000
      max.compaction.lag.ms: 6000
      compression.type: zstd
      message.timestamp.type: LogAppendTime
      segment.bytes: 4194304
      max.message.bytes: 20000
  t2:
    partitions: 3
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.ms: 10000
      preallocate: true
      segment.bytes: 1048576
  dlq.g1:
    partitions: 1
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.ms: 10000
      preallocate: true
      segment.bytes: 1048576
      errors.deadletterqueue.group.enable: true

groups:
  g1:
    config:
      share.auto.offset.reset: latest
      share.record.lock.duration.ms: 15000
      share.delivery.count.limit: 2
      share.isolation.level: read_committed
      errors.deadletterqueue.topic.name: dlq.g1
      errors.deadletterqueue.copy.record.enable: true

workload:
  producers:
    - name: p1
      count: 3
      zone: b
      topic: t2
      executor: constant-vus
      vus: 2
      think_time: 133ms
      message_size: 1kB
      keys: { distribution: zipf, cardinality: 528 }
      tombstones: 40%
      batch_records: 7
      start_at: 11s
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 5
        retries: 3
        batch.size: 500
        request.timeout.ms: 3000
        delivery.timeout.ms: 33000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p2
      count: 2
      topic: t2
      executor: constant-vus
      vus: 2
      think_time: 83ms
      message_size: 1kB
      keys: { distribution: sequential, cardinality: 82 }
      tombstones: 5%
      batch_records: 7
      transaction: { every: 2s }
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        linger.ms: 200
        batch.size: 0
        request.timeout.ms: 2000
        delivery.timeout.ms: 5000
        max.block.ms: 10000
        max.request.size: 30000
        metadata.max.age.ms: 2000
        reconnect.backoff.max.ms: 50
        transaction.timeout.ms: 3000
    - name: p3
      topic: t2
      executor: constant-arrival-rate
      rate: 200/s
      message_size: 32B
      batch_records: 1
      start_at: 3s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        linger.ms: 200
        batch.size: 500
        compression.type: none
        request.timeout.ms: 10000
        delivery.timeout.ms: 14000
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        max.request.size: 30000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    - name: c1
      group: g1
      share: true
      release: 20%
      renew: true
      zone: a
      topic: [t2]
      config:
        share.acquire.mode: record_limit
        fetch.max.wait.ms: 50
        max.poll.records: 20
        max.partition.fetch.bytes: 10000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: c2
      group: g2
      count: 2
      topic: [t1, t2]
      start_at: 15s
      config:
        session.timeout.ms: 7000
        heartbeat.interval.ms: 1400
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.CooperativeStickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        max.poll.records: 200
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    - name: c3
      group: g3
      count: 2
      topic: [t2]
      start_at: 19s
      stalls:
        - { at: 19014ms, for: 1ms }
        - { at: 29015ms, for: 1249ms }
      instance_ids: true
      config:
        session.timeout.ms: 12000
        heartbeat.interval.ms: 4000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RoundRobinAssignor
        auto.offset.reset: earliest
        enable.auto.commit: true
        isolation.level: read_committed
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000

timeline:
  - { at: 16993ms, for: 1ms, operator: admin_storm, partitions: 4, rate: 12/s }
  - { at: 3s, for: 4ms, fault: zone_outage, target: { zone: b }, mode: kill }
  - { at: 3006ms, fault: clock, target: { leader_of: dlq.g1/0 }, bump: "-2591913600ms" }
  - { at: 3001ms, operator: move_leader, to: { node: broker-7 }, partition: t2/0 }
  - { at: 3002ms, fault: reset_connections, target: { coordinator_of: g2 } }

expect:
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 3 }
