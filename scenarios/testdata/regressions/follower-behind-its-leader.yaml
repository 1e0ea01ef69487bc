# Rule: Only leaders must report a monotonic high watermark; a follower learns it later (KIP-392).
name: follower-behind-its-leader
description: "Consumers that are told a high watermark by the leader go on reading from a follower, which does not know of it yet."
seed: 4844
duration: 47s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c, d]
  controllers:
    count: 1
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 3
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 10000
      leader.imbalance.check.interval.seconds: 5
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 17ms
      jitter: 18ms
topics:
  t1:
    partitions: 1
    replication.factor: 3
    config:
      min.insync.replicas: 3
      segment.ms: 10000
      index.interval.bytes: 64
      flush.ms: 500
      compression.type: zstd
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 4194304
workload:
  producers:
    -
      name: p1
      count: 2
      topic: t1
      executor: constant-vus
      vus: 1
      think_time: 151ms
      message_size: 100B
      keys:
        distribution: uniform
        cardinality: 68
      tombstones: 40%
      batch_records: 1
      start_at: 26s
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        linger.ms: 200
        batch.size: 0
        compression.type: snappy
        request.timeout.ms: 5000
        delivery.timeout.ms: 10000
        max.block.ms: 2000
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
    -
      name: p2
      topic: t1
      executor: ramping-arrival-rate
      rate: 2/s
      stages:
        -
          duration: 1s
          target: 70/s
        -
          duration: 1s
          target: 8/s
        -
          duration: 2s
          target: 3/s
      message_size: 1kB
      keys:
        distribution: zipf
        cardinality: 839
      tombstones: 5%
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 3
        linger.ms: 200
        batch.size: 0
        compression.type: snappy
        request.timeout.ms: 4000
        delivery.timeout.ms: 33000
        max.block.ms: 2000
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        connections.max.idle.ms: 3000
        metadata.max.age.ms: 10000
    -
      name: p3
      count: 2
      topic: t1
      executor: constant-vus
      vus: 1
      think_time: 27ms
      message_size: 100B
      batch_records: 1
      start_at: 4s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 2147483647
        linger.ms: 200
        compression.type: snappy
        request.timeout.ms: 4000
        delivery.timeout.ms: 10000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
  consumers:
    -
      name: c1
      group: g1
      racks: true
      count: 2
      topic: [t1]
      processing_time: 100us
      start_at: 31s
      stalls:
        -
          at: 31058ms
          for: 3467ms
      instance_ids: true
      config:
        session.timeout.ms: 10000
        heartbeat.interval.ms: 1666
        auto.offset.reset: latest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RoundRobinAssignor
        fetch.min.bytes: 1
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
        metadata.max.age.ms: 10000
    -
      name: c2
      group: g2
      racks: true
      topic: [t1]
      stalls:
        -
          at: 5ms
          for: 32ms
        -
          at: 67ms
          for: 473ms
      config:
        session.timeout.ms: 7000
        heartbeat.interval.ms: 1400
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RoundRobinAssignor
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
timeline:
  -
    at: 3019ms
    for: 1ms
    fault: dns
    target: minority
    fail: true
  -
    at: 3035ms
    fault: reset_connections
    target: controllers
  -
    at: 3003ms
    operator: add_partitions
    topic: t1
    partitions: 2
  -
    at: 3001ms
    operator: restart
    target: all
  -
    at: 17208ms
    fault: reset_connections
    target:
      leader_of: t1/0
  -
    at: 3057ms
    for: 18566ms
    fault: hold_rpc
    api: Fetch
    from: one
    to: all
  -
    at: 3033ms
    for: 48ms
    fault: link
    zones: [a, b]
    latency: 11ms
    jitter: 5ms
    loss: 1%
    duplicate: 1%
    corrupt: 1%
    bandwidth: 1Mbit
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
