# Rule: After an unclean election, a consumer may continue at the deposed leader until it learns of the truncation.
name: served-by-a-deposed-leader
description: "A random cluster under random load and random faults."
seed: 0
duration: 50s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers:
    nodes: [a, b, b, a, a]
  brokers:
    per_zone: 3
    config:
      offsets.topic.replication.factor: 3
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 10000
      replica.fetch.max.bytes: 262144
      controlled.shutdown.enable: false
  network:
    same_zone:
      latency: 300us
      jitter: 2ms
    cross_zone:
      latency: 1ms
      jitter: 3ms
  disks:
    write_latency: 0ns
    sync_latency: 0ns
    flush: before_ack
topics:
  t1:
    partitions: 1
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.ms: 10000
      index.interval.bytes: 1024
      compression.type: producer
      message.timestamp.type: LogAppendTime
  t2:
    partitions: 5
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      index.interval.bytes: 1024
      retention.ms: 30000
      file.delete.delay.ms: 1000
      message.timestamp.type: LogAppendTime
workload:
  producers:
    -
      name: p1
      zone: b
      topic: t1
      executor: shared-iterations
      records: 28
      message_size: 100B
      config:
        acks: all
        enable.idempotence: true
        retries: 2147483647
        linger.ms: 20
        compression.type: zstd
        request.timeout.ms: 7000
        delivery.timeout.ms: 9000
        buffer.memory: 200000
    -
      name: p2
      count: 2
      topic: t1
      executor: constant-arrival-rate
      rate: 61/s
      message_size: 1kB
      keys:
        distribution: zipf
        cardinality: 242
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        retries: 2147483647
        linger.ms: 0
        batch.size: 0
        compression.type: snappy
        request.timeout.ms: 4000
        delivery.timeout.ms: 32000
        max.block.ms: 10000
    -
      name: p3
      count: 3
      topic: t1
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        -
          duration: 8s
          target: 191/s
        -
          duration: 1s
          target: 6/s
        -
          duration: 1s
          target: 0/s
      message_size: 1kB
      keys:
        distribution: zipf
        cardinality: 430
      batch_records: 7
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        linger.ms: 0
        batch.size: 65536
        compression.type: none
        request.timeout.ms: 2000
        delivery.timeout.ms: 31000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
  consumers:
    -
      name: c1
      group: g1
      count: 2
      zone: a
      topic: [t1, t2]
      processing_time: 100us
      config:
        session.timeout.ms: 7000
        heartbeat.interval.ms: 1400
        auto.offset.reset: latest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        max.poll.records: 50
        fetch.min.bytes: 1
        max.poll.interval.ms: 15000
timeline:
  -
    at: 3001ms
    operator: add_brokers
    zones: [a]
  -
    at: 8140ms
    operator: decommission
    target:
      node: broker-1
  -
    at: 3028ms
    for: 13177ms
    fault: partition
    between: [[broker-1, broker-3, controller-3, controller-4], [broker-2, broker-6, controller-1, controller-5]]
  -
    at: 3002ms
    for: 19424ms
    fault: link
    between: [[a], [b]]
    latency: 32ms
    jitter: 3ms
    loss: 20%
    duplicate: 3%
    reorder: 3%
    corrupt: 4%
    bandwidth: 100kbit
  -
    at: 10393ms
    for: 4ms
    fault: partition
    shape: halves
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
