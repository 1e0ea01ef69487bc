# Rule: The final read alone shows that a producer with acks=0 works.
name: no-acks-and-no-consumer
description: "A random cluster under random load and random faults."
seed: 2
duration: 76s
settle: 75s

cluster:
  zones: [a, b, c, d]
  controllers: { count: 1 }
  brokers:
    count: 1
    config:
      offsets.topic.replication.factor: 1
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=1"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      replica.lag.time.max.ms: 10000
      group.initial.rebalance.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 20
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      max.incremental.fetch.session.cache.slots: 0
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 13000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 4333
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 1
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 1
      share.coordinator.snapshot.update.records.per.snapshot: 50
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 6000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 2000
      controller.quorum.election.timeout.ms: 300
      broker.heartbeat.interval.ms: 500
      unclean.leader.election.interval.ms: 5000
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 25ms, jitter: 14ms }
    interface: 100Mbit
    dns_cache: 5s
  disks: { write_latency: 0ns, sync_latency: 10ms, flush: before_ack }

topics:
  t1:
    partitions: 3
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.ms: 2000
      index.interval.bytes: 64
      segment.index.bytes: 400
      retention.ms: 30000
      file.delete.delay.ms: 1000
      retention.bytes: 20000
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.01
      delete.retention.ms: 40000
      max.compaction.lag.ms: 6000
      compression.type: lz4
      message.timestamp.type: LogAppendTime
      segment.bytes: 1048576
  t2:
    partitions: 3
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.ms: 2000
      compression.type: producer
      message.timestamp.type: LogAppendTime
      max.message.bytes: 20000

workload:
  producers:
    - name: p1
      count: 3
      topic: t2
      executor: ramping-arrival-rate
      rate: 0/s
      stages:
        - { duration: 6s, target: 1/s }
      message_size: 100B
      keys: { distribution: hot, cardinality: 119 }
      config:
        acks: 0
        enable.idempotence: false
        retries: 2147483647
        linger.ms: 20
        compression.type: none
        request.timeout.ms: 4000
        delivery.timeout.ms: 9000
        buffer.memory: 200000
        max.block.ms: 2000
        max.request.size: 30000
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
  consumers:
    - name: c1
      group: g1
      topic: [t1]
      start_at: 23s
      racks: true
      config:
        session.timeout.ms: 13000
        heartbeat.interval.ms: 4333
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: latest
        enable.auto.commit: false
        max.poll.records: 50
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 50
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000

timeline:
  - { at: 5003ms, for: 7743ms, fault: dns, target: { coordinator_of: g1 }, fail: true }

expect:
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 1 }
