# Rule: A coordinator that loses state can assign the same producer epoch twice in a row, so clients report every epoch
# that they receive.
name: epoch-of-a-forgotten-transaction
description: A coordinator has lost the last transaction of a producer, and gives it the same epoch for the next one.
seed: 35
duration: 37s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers:
    count: 1
  brokers:
    per_zone: 4
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      max.incremental.fetch.session.cache.slots: 0
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 13000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 3250
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.state.topic.prune.interval.ms: 2000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 14000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 3500
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 50
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 12ms
      jitter: 9ms
  disks:
    write_latency: 0ns
topics:
  t1:
    partitions: 1
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.ms: 2000
      segment.index.bytes: 400
      flush.messages: 50
      flush.ms: 500
      compression.type: producer
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 4194304
workload:
  producers:
    -
      name: p1
      count: 2
      zone: b
      topic: t1
      executor: ramping-arrival-rate
      rate: 200/s
      stages:
        -
          duration: 3s
          target: 2/s
        -
          duration: 5s
          target: 6/s
      message_size: 100B
      keys:
        distribution: hot
        cardinality: 2
      tombstones: 5%
      batch_records: 1
      transaction:
        every: 801ms
      config:
        acks: all
        enable.idempotence: true
        compression.type: snappy
        request.timeout.ms: 5000
        delivery.timeout.ms: 24000
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        transaction.timeout.ms: 10000
    -
      name: p2
      topic: t1
      executor: ramping-arrival-rate
      rate: 7/s
      stages:
        -
          duration: 4s
          target: 12/s
      message_size: 100B
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        linger.ms: 20
        batch.size: 65536
        compression.type: none
        request.timeout.ms: 3000
        delivery.timeout.ms: 4000
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
    -
      name: p3
      count: 3
      topic: t1
      executor: ramping-arrival-rate
      rate: 4/s
      stages:
        -
          duration: 6s
          target: 0/s
        -
          duration: 3s
          target: 135/s
        -
          duration: 6s
          target: 5/s
      message_size: 32B
      batch_records: 7
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 8
        retries: 0
        linger.ms: 20
        compression.type: gzip
        request.timeout.ms: 2000
        delivery.timeout.ms: 30000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.ignore.keys: true
        metadata.max.age.ms: 20000
        retry.backoff.ms: 10
  consumers:
    -
      name: c1
      group: g1
      count: 2
      topic: [t1]
      processing_time: 100us
      start_at: 13s
      racks: true
      config:
        session.timeout.ms: 13000
        heartbeat.interval.ms: 2600
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.RoundRobinAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: latest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        isolation.level: read_committed
        max.poll.records: 50
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 8000
    -
      name: c2
      group: g2
      topic: [t1]
      instance_ids: true
      config:
        session.timeout.ms: 11000
        heartbeat.interval.ms: 3666
        partition.assignment.strategy: org.apache.kafka.clients.consumer.StickyAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        fetch.min.bytes: 1
        fetch.max.bytes: 20000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        max.poll.interval.ms: 8000
    -
      name: c3
      group: g3
      topic: [t1]
      processing_time: 100us
      pauses:
        -
          at: 1ms
          for: 1ms
      instance_ids: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 2000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RoundRobinAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
    -
      name: c3-other
      group: g3
      topic: [t1]
      processing_time: 100us
      instance_ids: true
      config:
        group.protocol: consumer
        auto.offset.reset: earliest
        enable.auto.commit: false
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
timeline:
  -
    at: 3253ms
    for: 1ms
    fault: power_loss
    target:
      leader_of: t1/0
  -
    at: 3257ms
    operator: restart
    target:
      leader_of: t1/0
  -
    at: 7378ms
    operator: alter_config
    topic: t1
    config:
      min.insync.replicas: 1
  -
    at: 3001ms
    for: 20s
    fault: zone_outage
    target:
      zone: a
    mode: kill
  -
    at: 3464ms
    for: 44ms
    fault: partition
    between: [[broker-1, broker-5, broker-7, broker-8], [broker-2, broker-3, broker-6, controller-1]]
    direction: from
  -
    at: 27584ms
    for: 1ms
    fault: pause
    target:
      coordinator_of: g1
  -
    at: 3005ms
    operator: add_brokers
    zones: [a]
  -
    at: 13005ms
    operator: decommission
    target:
      node: broker-3
expect:
  loss: predicted
  after_heal:
    online_partitions:
      reach: 100%
      within: 70s
    in_sync_replicas:
      reach: 100%
      within: 70s
checks:
  porcupine: 100%
