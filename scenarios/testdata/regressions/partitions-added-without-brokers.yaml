# Rule: The simulated operator retries INVALID_REPLICATION_FACTOR while brokers are fenced.
name: partitions-added-without-brokers
description: "Partitions are added while too few brokers are alive to place them."
seed: 144757
duration: 23s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers:
    count: 1
  brokers:
    nodes: [a, a]
    config:
      offsets.topic.replication.factor: 2
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 4000
      group.initial.rebalance.delay.ms: 1000
      replica.high.watermark.checkpoint.interval.ms: 1000
      log.cleaner.backoff.ms: 300
  network:
    same_zone:
      latency: 300us
      jitter: 1ms
    cross_zone:
      latency: 5ms
      p99: 9ms
      bandwidth: 1Gbit
    interface: 100Mbit
  disks:
    write_latency: 0ns
    sync_latency: 10ms
    flush: "every 20"
topics:
  t1:
    partitions: 2
    replication.factor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      compression.type: producer
workload:
  producers:
    -
      name: p1
      count: 2
      topic: t1
      executor: shared-iterations
      records: 312
      message_size: 1kB
      batch_records: 7
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        retries: 3
        linger.ms: 0
        batch.size: 500
        compression.type: zstd
        request.timeout.ms: 6000
        delivery.timeout.ms: 9000
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        metadata.max.age.ms: 2000
    -
      name: p2
      topic: t1
      executor: constant-vus
      vus: 1
      think_time: 23ms
      message_size: 1kB
      keys:
        distribution: sequential
        cardinality: 523
      tombstones: 5%
      batch_records: 1
      start_at: 1s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 3
        linger.ms: 20
        batch.size: 500
        compression.type: snappy
        request.timeout.ms: 10000
        delivery.timeout.ms: 11000
        buffer.memory: 200000
        max.block.ms: 2000
        metadata.max.age.ms: 2000
  consumers:
    -
      name: c1
      group: g1
      count: 3
      topic: [t1]
      processing_time: 100us
      instance_ids: true
      config:
        session.timeout.ms: 12000
        heartbeat.interval.ms: 3000
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.CooperativeStickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        max.poll.interval.ms: 15000
        metadata.max.age.ms: 2000
timeline:
  -
    at: 4729ms
    for: 32ms
    fault: partition
    between: [[a], [b]]
  -
    at: 3002ms
    for: 1ms
    fault: pause
    target:
      leader_of: t1/0
  -
    at: 3s
    for: 101ms
    fault: zone_outage
    target:
      zone: a
  -
    at: 3245ms
    operator: add_partitions
    topic: t1
    partitions: 6
  -
    at: 3002ms
    fault: reset_connections
    target:
      leader_of: t1/0
  -
    at: 3002ms
    fault: reset_connections
    target:
      follower_of: t1/0
  -
    at: 3272ms
    operator: rolling_restart
    gap: 63ms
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
    faults: 5
checks:
  porcupine: 100%
