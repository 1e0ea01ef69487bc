# Rule: The checker derives a batch's leader epoch only from the leaders whose logs contain the batch.
name: acknowledged-after-an-empty-epoch
description: "A batch is acknowledged as a duplicate by a leader whose log knows nothing of an epoch in between."
seed: 29427
duration: 26s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers:
    count: 1
  brokers:
    per_zone: 4
    config:
      offsets.topic.replication.factor: 3
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      group.initial.rebalance.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 20
      metadata.log.max.record.bytes.between.snapshots: 2048
      log.cleaner.backoff.ms: 300
  network:
    same_zone:
      latency: 300us
      jitter: 1ms
    cross_zone:
      latency: 6ms
      p99: 175ms
    interface: 100Mbit
  disks:
    flush: "every 1"
topics:
  t1:
    partitions: 3
    replication.factor: 4
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
      index.interval.bytes: 1024
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.01
      segment.ms: 1000
      delete.retention.ms: 40000
      compression.type: lz4
workload:
  producers:
    -
      name: p1
      count: 2
      zone: a
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 81ms
      message_size: 1kB
      keys:
        distribution: zipf
        cardinality: 8
      tombstones: 5%
      batch_records: 7
      start_at: 16s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        retries: 2147483647
        batch.size: 0
        compression.type: lz4
        request.timeout.ms: 2000
        delivery.timeout.ms: 6000
        max.block.ms: 10000
    -
      name: p2
      count: 3
      topic: t1
      executor: constant-arrival-rate
      rate: 193/s
      message_size: 100B
      keys:
        distribution: zipf
        cardinality: 195
      tombstones: 5%
      config:
        acks: all
        enable.idempotence: true
        retries: 3
        linger.ms: 20
        batch.size: 500
        compression.type: none
        request.timeout.ms: 10000
        delivery.timeout.ms: 11000
        buffer.memory: 200000
        max.block.ms: 10000
    -
      name: p3
      zone: a
      topic: t1
      executor: constant-arrival-rate
      rate: 55/s
      message_size: 32B
      keys:
        distribution: uniform
        cardinality: 507
      tombstones: 40%
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 2147483647
        linger.ms: 200
        batch.size: 500
        request.timeout.ms: 8000
        delivery.timeout.ms: 20000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
  consumers:
    -
      name: c1
      group: g1
      topic: [t1]
      processing_time: 100us
      start_at: 1s
      stalls:
        -
          at: 1002ms
          for: 419ms
      config:
        session.timeout.ms: 8000
        heartbeat.interval.ms: 1600
        auto.offset.reset: latest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        max.poll.records: 50
        max.partition.fetch.bytes: 10000
        max.poll.interval.ms: 8000
    -
      name: c2
      group: g2
      count: 2
      topic: [t1]
      stalls:
        -
          at: 24ms
          for: 30ms
        -
          at: 56ms
          for: 11ms
      instance_ids: true
      config:
        session.timeout.ms: 15000
        heartbeat.interval.ms: 5000
        auto.offset.reset: latest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        max.poll.records: 200
        max.partition.fetch.bytes: 60000
        max.poll.interval.ms: 8000
    -
      name: c3
      group: g3
      count: 2
      topic: [t1]
      processing_time: 100us
      start_at: 11s
      instance_ids: true
      config:
        session.timeout.ms: 12000
        heartbeat.interval.ms: 3000
        auto.offset.reset: earliest
        enable.auto.commit: true
        partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor
        max.poll.records: 50
        fetch.min.bytes: 1
        max.poll.interval.ms: 8000
timeline:
  -
    at: 3030ms
    for: 8ms
    fault: pause
    target:
      zone: a
  -
    at: 3075ms
    for: 2ms
    fault: partition
    shape: halves
  -
    at: 3002ms
    operator: restart
    target: primaries
  -
    at: 3001ms
    for: 3ms
    fault: partition
    shape: halves
  -
    at: 6142ms
    fault: reset_connections
    target: all
  -
    at: 3515ms
    for: 7ms
    fault: partition
    shape: majority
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
