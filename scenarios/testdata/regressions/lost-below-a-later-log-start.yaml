# Rule: The loss prediction cannot assume that a leader holds records below its log start offset.
name: lost-below-a-later-log-start
description: "What an election has lost, retention passes by later: no log says any more that it is missing."
seed: 6
duration: 85s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers:
    nodes: [a, b, a, b, a]
  brokers:
    per_zone: 4
    config:
      offsets.topic.replication.factor: 3
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 4000
      leader.imbalance.check.interval.seconds: 20
      replica.high.watermark.checkpoint.interval.ms: 1000
  network:
    same_zone:
      latency: 300us
      jitter: 1ms
    cross_zone:
      latency: 2ms
      jitter: 11ms
  disks:
    write_latency: 0ns
    sync_latency: 0ns
    flush: "every 1"
topics:
  t1:
    partitions: 3
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.ms: 2000
      index.interval.bytes: 1024
      message.timestamp.type: LogAppendTime
  t2:
    partitions: 1
    replication.factor: 4
    config:
      min.insync.replicas: 2
      segment.ms: 2000
      index.interval.bytes: 64
      retention.ms: 8000
      file.delete.delay.ms: 0
      compression.type: producer
workload:
  producers:
    -
      name: p1
      count: 2
      topic: t2
      executor: constant-arrival-rate
      rate: 65/s
      message_size: 100B
      keys:
        distribution: uniform
        cardinality: 19
      batch_records: 7
      config:
        acks: 1
        enable.idempotence: false
        max.in.flight.requests.per.connection: 5
        retries: 0
        batch.size: 0
        compression.type: snappy
        request.timeout.ms: 7000
        delivery.timeout.ms: 20000
        buffer.memory: 200000
        max.block.ms: 2000
    -
      name: p2
      count: 2
      topic: t1
      executor: shared-iterations
      records: 21
      message_size: 32B
      keys:
        distribution: hot
        cardinality: 138
      batch_records: 7
      config:
        acks: all
        enable.idempotence: false
        retries: 0
        linger.ms: 20
        compression.type: none
        request.timeout.ms: 10000
        delivery.timeout.ms: 12000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
    -
      name: p3
      count: 3
      topic: t2
      executor: ramping-arrival-rate
      rate: 27/s
      stages:
        -
          duration: 2s
          target: 14/s
        -
          duration: 1s
          target: 66/s
      message_size: 100B
      keys:
        distribution: uniform
        cardinality: 121
      batch_records: 7
      config:
        acks: 1
        enable.idempotence: false
        retries: 0
        batch.size: 0
        compression.type: snappy
        request.timeout.ms: 7000
        delivery.timeout.ms: 8000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
timeline:
  -
    at: 3014ms
    for: 27ms
    fault: power_loss
    target: one
  -
    at: 51181ms
    for: 947ms
    fault: power_loss
    target: controllers
  -
    at: 45202ms
    fault: reset_connections
    target:
      leader_of: t1/0
  -
    at: 3001ms
    for: 4372ms
    fault: kill
    target:
      follower_of: t2/0
  -
    at: 67050ms
    for: 1ms
    fault: link
    between: [[a], [b]]
    latency: 337ms
    loss: 11%
    duplicate: 5%
  -
    at: 3001ms
    for: 1ms
    fault: power_loss
    target: brokers
  -
    at: 3028ms
    fault: clock
    target:
      nodes: [broker-1, broker-2, broker-8, controller-1]
    bump: "-77ms"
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
    faults: 7
