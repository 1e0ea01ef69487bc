# Rule: If __consumer_offsets can lose acknowledged writes, a static member can be fenced, as in Kafka. That is reported
# but permitted.
name: fenced-after-a-power-loss
description: "Static members that have just come back lose their new ids when every broker loses power."
seed: 57
duration: 1m
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers:
    count: 3
  brokers:
    count: 7
    config:
      offsets.topic.replication.factor: 3
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      group.initial.rebalance.delay.ms: 0
      replica.high.watermark.checkpoint.interval.ms: 1000
      controlled.shutdown.enable: false
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 5ms
      jitter: 2ms
      bandwidth: 1Gbit
  disks:
    write_latency: 0ns
    sync_latency: 10ms
topics:
  t1:
    partitions: 1
    replication.factor: 3
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
      segment.ms: 10000
      index.interval.bytes: 1024
      retention.ms: 8000
      file.delete.delay.ms: 0
      compression.type: producer
  t2:
    partitions: 3
    replication.factor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      index.interval.bytes: 64
      compression.type: lz4
workload:
  producers:
    -
      name: p1
      topic: t2
      executor: constant-arrival-rate
      rate: 51/s
      message_size: 32B
      keys:
        distribution: hot
        cardinality: 2
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        linger.ms: 0
        batch.size: 65536
        compression.type: gzip
        request.timeout.ms: 3000
        delivery.timeout.ms: 7000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        metadata.max.age.ms: 10000
    -
      name: p2
      count: 2
      topic: t2
      executor: shared-iterations
      records: 3000
      message_size: 100B
      keys:
        distribution: uniform
        cardinality: 144
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        retries: 3
        linger.ms: 200
        batch.size: 0
        compression.type: lz4
        request.timeout.ms: 7000
        delivery.timeout.ms: 10000
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        metadata.max.age.ms: 10000
  consumers:
    -
      name: c1
      group: g1
      topic: [t2]
      instance_ids: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1500
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        partition.assignment.strategy: org.apache.kafka.clients.consumer.StickyAssignor
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        max.poll.interval.ms: 15000
        metadata.max.age.ms: 10000
    -
      name: c2
      group: g2
      topic: [t2]
      processing_time: 100us
      instance_ids: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1500
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RoundRobinAssignor
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        max.poll.interval.ms: 8000
        metadata.max.age.ms: 10000
timeline:
  -
    at: 3093ms
    fault: reset_connections
    target: one
  -
    at: 3013ms
    for: 50ms
    fault: link
    between: [[broker-1, controller-2, controller-3], [broker-2, broker-4]]
    latency: 3ms
    jitter: 3ms
    loss: 3%
    reorder: 3%
    bandwidth: 100kbit
  -
    at: 3002ms
    for: 57ms
    fault: link
    between: [[broker-1, broker-5, controller-3], [broker-2, broker-4, broker-6, broker-7, controller-2]]
    latency: 26ms
    jitter: 282ms
    loss: 15%
    duplicate: 4%
    reorder: 2%
  -
    at: 3001ms
    operator: add_partitions
    topic: t2
    partitions: 4
  -
    at: 3018ms
    for: 13ms
    fault: link
    between: [[broker-1], [broker-2, broker-5, broker-6, broker-7, controller-1, controller-2]]
    latency: 2ms
    jitter: 351ms
    loss: 16%
    reorder: 2%
    bandwidth: 1Mbit
  -
    at: 3638ms
    for: 689ms
    fault: pause
    target:
      follower_of: t2/1
  -
    at: 4002ms
    for: 8s
    fault: pause
    target:
      clients: [c1, c2]
  -
    at: 12294ms
    for: 962ms
    fault: power_loss
    target: brokers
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
