# Rule: Recovery takes the start of a leader epoch from the checkpoint first, because compaction can remove the epoch's
# first batch.
name: epoch-behind-a-gap
description: "A random cluster under random load and random faults."
seed: 21
duration: 77s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c, d, e]
  controllers:
    count: 5
  brokers:
    count: 2
    config:
      offsets.topic.replication.factor: 2
      transaction.state.log.replication.factor: 2
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 10000
      group.initial.rebalance.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 5
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 12000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 4000
      share.coordinator.state.topic.replication.factor: 2
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.snapshot.update.records.per.snapshot: 3
      share.coordinator.state.topic.prune.interval.ms: 2000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 12000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 3000
      controller.quorum.election.timeout.ms: 3000
      controller.quorum.fetch.timeout.ms: 1000
      replica.fetch.wait.max.ms: 50
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      log.flush.start.offset.checkpoint.interval.ms: 1000
  network:
    same_zone:
      latency: 300us
      jitter: 1ms
    cross_zone:
      latency: 22ms
      bandwidth: 1Gbit
    interface: 100Mbit
  disks:
    write_latency: 0ns
topics:
  t1:
    partitions: 2
    replication.factor: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
      index.interval.bytes: 64
      segment.index.bytes: 400
      cleanup.policy: "compact,delete"
      min.cleanable.dirty.ratio: 0.01
      segment.ms: 1000
      delete.retention.ms: 40000
      min.compaction.lag.ms: 5000
      flush.messages: 50
      flush.ms: 500
      message.timestamp.type: LogAppendTime
      segment.bytes: 1048576
      max.message.bytes: 20000
workload:
  producers:
    -
      name: p1
      count: 2
      topic: t1
      executor: shared-iterations
      records: 748
      message_size: 1kB
      keys:
        distribution: zipf
        cardinality: 1
      tombstones: 40%
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        linger.ms: 0
        compression.type: gzip
        request.timeout.ms: 4000
        delivery.timeout.ms: 25000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
    -
      name: p2
      count: 2
      zone: a
      topic: t1
      executor: constant-arrival-rate
      rate: 51/s
      message_size: 100B
      keys:
        distribution: zipf
        cardinality: 5
      batch_records: 1
      start_at: 30s
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 5
        retries: 0
        linger.ms: 0
        batch.size: 500
        compression.type: gzip
        request.timeout.ms: 2000
        delivery.timeout.ms: 32000
        max.request.size: 30000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        socket.connection.setup.timeout.ms: 1000
  consumers:
    -
      name: c1
      group: g1
      zone: c
      topic: [t1]
      processing_time: 100us
      config:
        session.timeout.ms: 8000
        heartbeat.interval.ms: 1333
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: earliest
        enable.auto.commit: true
        isolation.level: read_committed
        max.poll.records: 200
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 60000
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
timeline:
  -
    at: 41365ms
    for: 29ms
    fault: power_loss
    target:
      nodes: [broker-1, controller-2]
  -
    at: 73581ms
    operator: add_partitions
    topic: t1
    partitions: 3
  -
    at: 4945ms
    operator: restart
    target:
      leader_of: t1/0
  -
    at: 3007ms
    operator: delete_records
    partition: t1/1
    offset: 3
  -
    at: 72572ms
    operator: rolling_restart
    gap: 1556ms
expect:
  loss: predicted
  after_heal:
    online_partitions:
      reach: 100%
      within: 70s
    in_sync_replicas:
      reach: 100%
      within: 70s
  minimums:
    acked: 0
    faults: 1
