# Rule: Every group of raft messages gets a response, so that the leader notices a connection to a dead address
# (docs/decisions/004-raft-messages-are-answered.md).
name: leader-speaks-into-the-void
description: "All nodes get other addresses and a controller restarts; the new leader has a connection to where it was."
seed: 345
duration: 28s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers:
    nodes: [a, a, a, a, a]
  brokers:
    count: 4
    config:
      offsets.topic.replication.factor: 3
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      replica.lag.time.max.ms: 4000
      group.initial.rebalance.delay.ms: 0
      leader.imbalance.check.interval.seconds: 5
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      max.incremental.fetch.session.cache.slots: 0
      log.cleaner.backoff.ms: 300
  network:
    same_zone:
      latency: 300us
      jitter: 2ms
    cross_zone:
      latency: 3ms
      jitter: 11ms
  disks:
    write_latency: 0ns
    flush: before_ack
topics:
  t1:
    partitions: 2
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      retention.ms: 8000
      file.delete.delay.ms: 0
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.01
      segment.ms: 4000
      delete.retention.ms: 600000
      min.compaction.lag.ms: 200
      max.compaction.lag.ms: 6000
      compression.type: producer
      message.timestamp.type: LogAppendTime
      preallocate: true
      max.message.bytes: 20000
workload:
  producers:
    -
      name: p1
      zone: a
      topic: t1
      executor: shared-iterations
      records: 2748
      message_size: 32B
      keys:
        distribution: hot
        cardinality: 60
      tombstones: 5%
      batch_records: 7
      config:
        acks: all
        enable.idempotence: true
        retries: 3
        linger.ms: 20
        compression.type: zstd
        request.timeout.ms: 2000
        delivery.timeout.ms: 26000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
    -
      name: p2
      count: 2
      topic: t1
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 100B
      keys:
        distribution: sequential
        cardinality: 2
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        linger.ms: 0
        batch.size: 0
        compression.type: snappy
        request.timeout.ms: 7000
        delivery.timeout.ms: 10000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
timeline:
  -
    at: 3006ms
    fault: dns
    target: all
    change_ip: true
  -
    at: 25s
    for: 1ms
    fault: pause
    target:
      zone: a
  -
    at: 8734ms
    fault: reset_connections
    target: majority
  -
    at: 3078ms
    operator: restart
    target: active_controller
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
    faults: 3
checks:
  porcupine: 100%
