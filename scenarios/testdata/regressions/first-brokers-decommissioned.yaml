# Rule: The final read also knows the brokers that are added, because all the first ones may be decommissioned.
name: first-brokers-decommissioned
description: "A random cluster under random load and random faults."
seed: 21
duration: 22s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers:
    nodes: [a, a, a, a, a]
  brokers:
    count: 1
    config:
      offsets.topic.replication.factor: 1
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      replica.lag.time.max.ms: 4000
      leader.imbalance.check.interval.seconds: 5
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      log.cleaner.backoff.ms: 300
  network:
    same_zone:
      latency: 300us
      jitter: 2ms
    cross_zone:
      latency: 11ms
      jitter: 4ms
  disks:
    write_latency: 1ms
    sync_latency: 0ns
topics:
  t1:
    partitions: 6
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.ms: 10000
      index.interval.bytes: 64
      flush.ms: 500
      compression.type: lz4
      message.timestamp.type: LogAppendTime
workload:
  producers:
    -
      name: p1
      count: 3
      topic: t1
      executor: constant-arrival-rate
      rate: 116/s
      message_size: 1kB
      keys:
        distribution: hot
        cardinality: 1
      tombstones: 40%
      batch_records: 7
      start_at: 9s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        retries: 2147483647
        linger.ms: 20
        batch.size: 0
        compression.type: none
        request.timeout.ms: 2000
        delivery.timeout.ms: 20000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
    -
      name: p2
      count: 3
      zone: a
      topic: t1
      executor: shared-iterations
      records: 2577
      message_size: 100B
      keys:
        distribution: zipf
        cardinality: 10
      tombstones: 5%
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        retries: 2147483647
        linger.ms: 200
        batch.size: 0
        compression.type: zstd
        request.timeout.ms: 7000
        delivery.timeout.ms: 9000
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
    -
      name: p3
      count: 2
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 61ms
      message_size: 32B
      config:
        acks: all
        enable.idempotence: true
        retries: 3
        linger.ms: 0
        batch.size: 0
        request.timeout.ms: 5000
        delivery.timeout.ms: 8000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
  consumers:
    -
      name: c1
      group: g1
      count: 2
      zone: a
      topic: [t1]
      processing_time: 100us
      start_at: 13s
      stalls:
        -
          at: 13001ms
          for: 225ms
        -
          at: 13229ms
          for: 16ms
      config:
        session.timeout.ms: 10000
        heartbeat.interval.ms: 2500
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        max.poll.records: 50
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 60000
        max.poll.interval.ms: 8000
timeline:
  -
    at: 3002ms
    for: 3ms
    fault: power_loss
    target: all
  -
    at: 10356ms
    operator: add_brokers
    zones: [a]
  -
    at: 10399ms
    operator: decommission
    target:
      node: broker-1
  -
    at: 3005ms
    for: 16995ms
    fault: hold_rpc
    api: BrokerHeartbeat
    from:
      nodes: [broker-1, controller-5]
    to:
      nodes: [broker-1, controller-1]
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
  minimums:
    acked: 0
    faults: 2
checks:
  porcupine: 100%
