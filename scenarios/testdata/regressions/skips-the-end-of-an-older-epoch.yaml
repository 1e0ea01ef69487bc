name: skips-the-end-of-an-older-epoch
description: "After an unclean election a consumer goes on behind a record of an older epoch, and no later record comes."
seed: 346106385
duration: 26s
settle: 75s

cluster:
  zones: [a]
  controllers: { count: 3 }
  brokers:
    per_zone: 8
    config:
      offsets.topic.replication.factor: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      group.initial.rebalance.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 5
      replica.high.watermark.checkpoint.interval.ms: 1000
      controller.quorum.election.timeout.ms: 3000
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.fetch.response.max.bytes: 30000
      replica.socket.timeout.ms: 4000
      request.timeout.ms: 4000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      remote.log.storage.system.enable: true
      rlmm.config.remote.log.metadata.topic.replication.factor: 3
      rlmm.config.remote.log.metadata.topic.num.partitions: 1
      remote.log.manager.task.interval.ms: 4000
    heap: 256MiB
    tls: true
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 3ms, jitter: 17ms, bandwidth: 1Gbit }
    interface: 100Mbit
    flow: 100Mbit
  disks: { sync_latency: 0ns, queue_depth: 1, count: 2, flush: before_ack }
  object_store: { upload_latency: 10ms, timeout: 3s }
  offsets_history: { size: 100MB }
  transactions_history: { size: 100MB }

topics:
  t1:
    partitions: 4
    replication.factor: 3
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      segment.index.bytes: 400
      min.cleanable.dirty.ratio: 0.01
      delete.retention.ms: 1000
      min.compaction.lag.ms: 5000
      compression.type: producer
      message.timestamp.type: LogAppendTime
      preallocate: true
      remote.storage.enable: true
      segment.ms: 4000
      local.retention.ms: 6000

workload:
  producers:
    - name: p1
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 23ms
      message_size: 100B
      keys: { distribution: uniform, cardinality: 23 }
      tombstones: 40%
      batch_records: 1
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        retries: 0
        linger.ms: 0
        compression.type: none
        request.timeout.ms: 9000
        delivery.timeout.ms: 10000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
    - name: p2
      topic: t1
      executor: ramping-arrival-rate
      rate: 0/s
      stages:
        - { duration: 5s, target: 71/s }
        - { duration: 4s, target: 145/s }
        - { duration: 2s, target: 1/s }
      message_size: 32B
      keys: { distribution: uniform, cardinality: 113 }
      tombstones: 5%
      batch_records: 1
      config:
        acks: 0
        enable.idempotence: false
        retries: 0
        batch.size: 65536
        compression.type: lz4
        request.timeout.ms: 6000
        delivery.timeout.ms: 9000
        max.block.ms: 2000
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
    - name: leaker
      topic: t1
      executor: constant-arrival-rate
      rate: 1/s
      message_size: 32B
      keys: { distribution: uniform }
      start_at: 7769ms
      for: 9001ms
      new_clients: { rate: 800/s, leak: true, connections: 10 }
  consumers:
    - name: late
      group: late
      topic: [t1]
      start_at: 17688ms
      config:
        session.timeout.ms: 10000
        auto.offset.reset: earliest
        max.poll.interval.ms: 15000
        isolation.level: read_committed

timeline:
  - { at: 16769ms, for: 1s, fault: kill, target: { clients: leaker } }
  - at: 17796ms
    for: 6204ms
    fault: partition
    between: [[broker-1, broker-6, broker-7, controller-3], [broker-2, broker-3, broker-8, controller-1, controller-2]]
  - { at: 22796ms, for: 100ms, fault: zone_outage, target: { zone: a } }
  - at: 13391ms
    for: 4600ms
    fault: link
    between: [[broker-1, broker-6, broker-8, controller-2, controller-3], [broker-2, broker-3, broker-4, broker-5, controller-1]]
    latency: 50ms
  - { at: 5031ms, fault: reset_connections, target: minority }
  - { at: 9890ms, fault: disk, target: { leader_of: t1/3 }, bitflip: 1 }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 6 }

checks:
  porcupine: 100%
