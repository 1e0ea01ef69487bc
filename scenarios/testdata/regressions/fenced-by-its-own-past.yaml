# Rule: A static member's abandoned JoinGroup can arrive late and fence it, as in Kafka. That is reported but permitted.
name: fenced-by-its-own-past
description: "A JoinGroup that a static member gave up arrives over the old connection, and takes its place from it."
duration: 29s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c, d]
  controllers:
    count: 3
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 3
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      group.initial.rebalance.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 20
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 0
      log.cleaner.backoff.ms: 300
      controller.quorum.fetch.timeout.ms: 5000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 2000
      replica.fetch.response.max.bytes: 30000
      replica.socket.timeout.ms: 4000
      unclean.leader.election.interval.ms: 5000
  network:
    same_zone:
      latency: 300us
      jitter: 1ms
    cross_zone:
      latency: 22ms
      jitter: 12ms
      bandwidth: 20Mbit
  disks:
    write_latency: 1ms
    sync_latency: 10ms
    flush: before_ack
topics:
  t1:
    partitions: 4
    replication.factor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.ms: 10000
      index.interval.bytes: 64
      cleanup.policy: "compact,delete"
      min.cleanable.dirty.ratio: 0.5
      delete.retention.ms: 600000
      compression.type: lz4
      message.timestamp.type: LogAppendTime
      max.message.bytes: 20000
  t2:
    partitions: 2
    replication.factor: 3
    config:
      min.insync.replicas: 3
      segment.index.bytes: 400
      retention.ms: 30000
      file.delete.delay.ms: 0
      retention.bytes: 20000
      compression.type: zstd
workload:
  producers:
    -
      name: p1
      count: 3
      zone: c
      topic: t2
      executor: constant-vus
      vus: 1
      think_time: 20ms
      message_size: 1kB
      keys:
        distribution: zipf
        cardinality: 46
      tombstones: 40%
      config:
        acks: 0
        enable.idempotence: false
        max.in.flight.requests.per.connection: 5
        retries: 3
        linger.ms: 0
        request.timeout.ms: 8000
        delivery.timeout.ms: 9000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 2000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
    -
      name: p2
      topic: t1
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 100B
      keys:
        distribution: uniform
        cardinality: 672
      tombstones: 5%
      batch_records: 7
      start_at: 2s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 3
        compression.type: none
        request.timeout.ms: 10000
        delivery.timeout.ms: 37000
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
    -
      name: p3
      count: 2
      topic: t2
      executor: constant-arrival-rate
      rate: 126/s
      message_size: 1kB
      keys:
        distribution: zipf
        cardinality: 32
      tombstones: 5%
      config:
        acks: all
        enable.idempotence: true
        retries: 2147483647
        batch.size: 65536
        compression.type: none
        request.timeout.ms: 2000
        delivery.timeout.ms: 17000
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    -
      name: c1
      group: g1
      racks: true
      count: 2
      topic: [t2]
      processing_time: 100us
      start_at: 13s
      instance_ids: true
      config:
        session.timeout.ms: 7000
        heartbeat.interval.ms: 2333
        auto.offset.reset: latest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        partition.assignment.strategy: org.apache.kafka.clients.consumer.StickyAssignor
        max.poll.records: 200
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        retry.backoff.ms: 10
        max.poll.interval.ms: 15000
    -
      name: c2
      group: g2
      racks: true
      count: 3
      zone: a
      topic: [t2]
      processing_time: 100us
      pauses:
        -
          at: 1258ms
          for: 1ms
      instance_ids: true
      config:
        session.timeout.ms: 12000
        heartbeat.interval.ms: 3000
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.RoundRobinAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        max.poll.records: 50
        fetch.min.bytes: 1
        fetch.max.bytes: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    -
      name: c3
      group: g3
      racks: true
      count: 2
      topic: [t2]
      pauses:
        -
          at: 1ms
          for: 359ms
      instance_ids: true
      config:
        session.timeout.ms: 9000
        heartbeat.interval.ms: 1500
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 20000
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
timeline:
  -
    at: 3006ms
    fault: reset_connections
    target: one
  -
    at: 3001ms
    for: 4ms
    operator: admin_storm
    partitions: 3
    rate: 1/s
    names: 3
  -
    at: 3100ms
    for: 19156ms
    fault: partition
    shape: bridge
  -
    at: 3s
    for: 16470ms
    fault: stress
    target: one
    cpu: 56%
  -
    at: 3034ms
    for: 4528ms
    fault: partition
    shape: halves
  -
    at: 7961ms
    operator: restart
    target: active_controller
  -
    at: 3403ms
    for: 10ms
    fault: link
    between: [[a, d], [b]]
    latency: 500ms
    jitter: 294ms
    loss: 19%
    duplicate: 2%
    reorder: 1%
    corrupt: 2%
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
