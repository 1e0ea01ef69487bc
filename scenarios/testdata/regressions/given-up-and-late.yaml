# Rule: Without idempotence, a batch that its producer has abandoned can still arrive, so it is exempt from no_reorder.
name: given-up-and-late
description: "A producer without idempotence gives a batch up, goes on, and the network delivers the batch after all."
seed: 467420729
duration: 32s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c, d]
  controllers:
    nodes: [b]
  brokers:
    count: 4
    config:
      offsets.topic.replication.factor: 3
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      group.initial.rebalance.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 20
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 2
      log.cleaner.backoff.ms: 300
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 9ms
      jitter: 1ms
      bandwidth: 1Gbit
    interface: 100Mbit
  disks:
    write_latency: 0ns
    sync_latency: 0ns
    flush: before_ack
topics:
  t1:
    partitions: 7
    replication.factor: 3
    config:
      min.insync.replicas: 3
      unclean.leader.election.enable: false
      segment.ms: 2000
      index.interval.bytes: 64
      message.timestamp.type: LogAppendTime
      preallocate: true
      max.message.bytes: 20000
workload:
  producers:
    -
      name: p1
      count: 2
      zone: d
      topic: t1
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        -
          duration: 1s
          target: 11/s
      message_size: 1kB
      keys:
        distribution: uniform
        cardinality: 2
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        retries: 0
        linger.ms: 200
        batch.size: 65536
        compression.type: gzip
        request.timeout.ms: 2000
        delivery.timeout.ms: 22000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.ignore.keys: true
        max.request.size: 30000
    -
      name: p2
      count: 2
      topic: t1
      executor: ramping-arrival-rate
      rate: 81/s
      stages:
        -
          duration: 2s
          target: 117/s
      message_size: 1kB
      keys:
        distribution: zipf
        cardinality: 490
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        retries: 2147483647
        linger.ms: 0
        batch.size: 65536
        compression.type: lz4
        request.timeout.ms: 2000
        delivery.timeout.ms: 7000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 2000
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    -
      name: c1
      group: g1
      racks: true
      count: 2
      topic: [t1]
      processing_time: 100us
      stalls:
        -
          at: 0ns
          for: 8ms
        -
          at: 67ms
          for: 95ms
      instance_ids: true
      config:
        session.timeout.ms: 9000
        heartbeat.interval.ms: 2250
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        max.poll.records: 50
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
timeline:
  -
    at: 3054ms
    for: 19894ms
    fault: partition
    shape: majorities-ring
expect:
  safety: [all_read]
  loss: predicted
  after_heal:
    online_partitions:
      reach: 100%
      within: 70s
    in_sync_replicas:
      reach: 100%
      within: 70s
    stable_groups:
      reach: 100%
      within: 70s
  minimums:
    acked: 0
    faults: 1
