# Rule: The batch builder must fill a buffer of exactly the batch's size without reallocating it.
name: coordinator-batch-left-its-buffer
description: "A random cluster under random load and random faults."
seed: 24234
duration: 35s
settle: 75s

cluster:
  zones: [a, b, c, d, e]
  controllers: { nodes: [e] }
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
      broker.session.timeout.ms: 6000
      group.initial.rebalance.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 20
      replica.high.watermark.checkpoint.interval.ms: 1000
      controlled.shutdown.enable: false
      max.incremental.fetch.session.cache.slots: 2
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 9000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 1500
      share.coordinator.state.topic.replication.factor: 2
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.snapshot.update.records.per.snapshot: 3
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 12000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 2000
      controller.quorum.election.timeout.ms: 300
      controller.quorum.fetch.timeout.ms: 1000
      replica.fetch.wait.max.ms: 2000
      replica.fetch.response.max.bytes: 30000
      log.flush.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
      offsets.retention.minutes: 1
      offsets.retention.check.interval.ms: 5000
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 16ms, jitter: 2ms }
    interface: 100Mbit
    dns_cache: 0ns
  disks: { sync_latency: 0ns }

topics:
  t1:
    partitions: 2
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.ms: 2000
      segment.jitter.ms: 1500
      segment.index.bytes: 400
      retention.ms: 30000
      file.delete.delay.ms: 0
      retention.bytes: 20000
      flush.ms: 500
      compression.type: producer
      preallocate: true
      segment.bytes: 1048576
      max.message.bytes: 20000
  t2:
    partitions: 6
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.ms: 2000
      segment.jitter.ms: 1500
      segment.index.bytes: 48
      retention.ms: 8000
      file.delete.delay.ms: 1000
      retention.bytes: 20000
      compression.type: producer
      preallocate: true
      segment.bytes: 4194304

quotas:
  - { client: p1, producer_byte_rate: 500kB }

workload:
  producers:
    - name: p1
      count: 2
      topic: t2
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 100B
      batch_records: 7
      start_at: 15s
      config:
        acks: 0
        enable.idempotence: false
        max.in.flight.requests.per.connection: 5
        linger.ms: 20
        batch.size: 0
        compression.type: zstd
        request.timeout.ms: 8000
        delivery.timeout.ms: 12000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000

timeline:
  - { at: 3356ms, for: 1ms, fault: zone_outage, target: { zone: e }, mode: network }
  - { at: 25802ms, for: 249ms, fault: stress, target: { nodes: [broker-1, controller-1] }, cpu: 90% }
  - { at: 3152ms, for: 5091ms, fault: partition, shape: majorities-ring }
  - { at: 12681ms, operator: alter_quota, quota: { client: p1 } }

expect:
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 3 }
