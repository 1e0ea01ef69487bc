# Rule: A replica that copies a compacted log can know its first epoch from a later offset than the leader does.
name: first-epoch-behind-a-gap
description: "A random cluster under random load and random faults."
seed: 209867
duration: 23s
settle: 75s

cluster:
  zones: [a, b, c, d]
  controllers: { count: 3 }
  brokers:
    per_zone: 1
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
      leader.imbalance.check.interval.seconds: 5
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 2
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 15000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 3000
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 3
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 11000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 2750
      controller.quorum.election.timeout.ms: 3000
      controller.quorum.fetch.timeout.ms: 1000
      replica.fetch.wait.max.ms: 2000
      replica.socket.timeout.ms: 4000
      request.timeout.ms: 4000
      log.flush.start.offset.checkpoint.interval.ms: 1000
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 2ms, jitter: 14ms, bandwidth: 1Gbit }
  disks: { sync_latency: 10ms, flush: before_ack }

topics:
  t1:
    partitions: 2
    replication.factor: 2
    config:
      min.insync.replicas: 1
      segment.ms: 10000
      index.interval.bytes: 64
      segment.index.bytes: 400
      cleanup.policy: "compact,delete"
      min.cleanable.dirty.ratio: 0.5
      delete.retention.ms: 40000
      min.compaction.lag.ms: 200
      max.compaction.lag.ms: 6000
      compression.type: zstd
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 4194304

workload:
  producers:
    - name: p1
      count: 2
      zone: d
      topic: t1
      executor: constant-arrival-rate
      rate: 51/s
      message_size: 32B
      keys: { distribution: uniform, cardinality: 2 }
      tombstones: 40%
      start_at: 8s
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        retries: 0
        linger.ms: 0
        batch.size: 0
        compression.type: none
        request.timeout.ms: 7000
        delivery.timeout.ms: 32000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        metadata.max.age.ms: 2000
        socket.connection.setup.timeout.ms: 1000

timeline:
  - { at: 3117ms, for: 4ms, fault: partition, shape: bridge }
  - { at: 3001ms, for: 821ms, fault: zone_outage, target: { zone: a }, mode: kill }
  - { at: 9042ms, fault: reset_connections, target: all }
  - { at: 3233ms, for: 739ms, fault: power_loss, target: { follower_of: t1/1 } }
  - { at: 20s, operator: delete_records, partition: t1/0, offset: 102 }
  - { at: 8902ms, operator: move_leader, to: { node: broker-2 }, partition: t1/0 }
  - { at: 3003ms, operator: rolling_restart, change_ip: true, down_for: 252ms, wait_for: ready }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 4 }
