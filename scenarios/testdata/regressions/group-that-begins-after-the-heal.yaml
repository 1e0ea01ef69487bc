# Rule: A group counts as stable for its first 15 s, so that its start is not mistaken for a relapse.
name: group-that-begins-after-the-heal
description: "A random cluster under random load and random faults."
seed: 11
duration: 85s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers:
    nodes: [b, c, c]
  brokers:
    nodes: [a, c, b, b, c, c]
    config:
      offsets.topic.replication.factor: 3
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      leader.imbalance.check.interval.seconds: 20
      metadata.log.max.record.bytes.between.snapshots: 2048
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 5ms
      jitter: 20ms
  disks:
    write_latency: 1ms
    flush: "every 20"
topics:
  t1:
    partitions: 4
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.ms: 10000
      index.interval.bytes: 1024
      compression.type: lz4
workload:
  producers:
    -
      name: p1
      count: 2
      zone: c
      topic: t1
      executor: constant-arrival-rate
      rate: 70/s
      message_size: 32B
      start_at: 1s
      config:
        acks: 1
        enable.idempotence: false
        max.in.flight.requests.per.connection: 5
        retries: 0
        compression.type: gzip
        request.timeout.ms: 5000
        delivery.timeout.ms: 11000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
    -
      name: p2
      topic: t1
      executor: constant-vus
      vus: 1
      think_time: 75ms
      message_size: 100B
      keys:
        distribution: hot
        cardinality: 230
      start_at: 11s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        retries: 2147483647
        batch.size: 500
        compression.type: snappy
        request.timeout.ms: 3000
        delivery.timeout.ms: 19000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
    -
      name: p3
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 32ms
      message_size: 32B
      batch_records: 7
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        retries: 0
        batch.size: 500
        request.timeout.ms: 7000
        delivery.timeout.ms: 13000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
  consumers:
    -
      name: c1
      group: g1
      count: 3
      topic: [t1]
      start_at: 1s
      stalls:
        -
          at: 8188ms
          for: 975ms
        -
          at: 9167ms
          for: 14ms
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1200
        auto.offset.reset: earliest
        enable.auto.commit: false
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.RoundRobinAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        max.poll.records: 200
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        max.poll.interval.ms: 15000
    -
      name: c2
      group: g2
      count: 2
      topic: [t1]
      processing_time: 100us
      start_at: 74s
      instance_ids: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1000
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RoundRobinAssignor
        max.poll.records: 200
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        max.poll.interval.ms: 8000
    -
      name: c3
      group: g3
      count: 2
      topic: [t1]
      processing_time: 100us
      stalls:
        -
          at: 4ms
          for: 2ms
        -
          at: 8ms
          for: 19ms
      instance_ids: true
      config:
        session.timeout.ms: 13000
        heartbeat.interval.ms: 3250
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        max.poll.interval.ms: 15000
timeline:
  -
    at: 3364ms
    for: 6ms
    fault: pause
    target: primaries
  -
    at: 3023ms
    for: 1678ms
    fault: pause
    target:
      random: 1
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
    faults: 2
checks:
  porcupine: 100%
