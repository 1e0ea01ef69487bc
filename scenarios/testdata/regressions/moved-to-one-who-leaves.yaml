# Rule: When a decommission overrides a reassignment, the newer operation counts.
name: moved-to-one-who-leaves
description: "A random cluster under random load and random faults."
seed: 2
duration: 28s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c, d, e]
  controllers:
    nodes: [d]
  brokers:
    nodes: [e, b, c]
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=1"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 4000
      leader.imbalance.check.interval.seconds: 20
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 0
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 6000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 1200
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 7000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 1750
      controller.quorum.election.timeout.ms: 300
      controller.quorum.fetch.timeout.ms: 5000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 2000
      replica.fetch.backoff.ms: 100
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
      producer.id.expiration.ms: 20000
      producer.id.expiration.check.interval.ms: 3000
  network:
    same_zone:
      latency: 300us
      jitter: 2ms
    cross_zone:
      latency: 1ms
      p99: 3ms
    links:
      -
        between: [c, d]
        link:
          latency: 20ms
    interface: 100Mbit
  disks:
    sync_latency: 10ms
    flush: "every 1"
topics:
  t1:
    partitions: 3
    replication.factor: 3
    config:
      min.insync.replicas: 3
      unclean.leader.election.enable: false
      segment.ms: 10000
      segment.jitter.ms: 1500
      index.interval.bytes: 1024
      segment.index.bytes: 400
      retention.ms: 30000
      file.delete.delay.ms: 1000
      message.timestamp.type: LogAppendTime
      max.message.bytes: 20000
workload:
  producers:
    -
      name: p1
      count: 3
      zone: a
      topic: t1
      executor: shared-iterations
      records: 2464
      message_size: 100B
      keys:
        distribution: hot
        cardinality: 22
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        retries: 3
        linger.ms: 20
        compression.type: snappy
        request.timeout.ms: 6000
        delivery.timeout.ms: 36000
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
  consumers:
    -
      name: c1
      group: g1
      topic: [t1]
      pauses:
        -
          at: 425ms
          for: 115ms
      instance_ids: true
      config:
        session.timeout.ms: 9000
        heartbeat.interval.ms: 1500
        auto.offset.reset: latest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 200
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    -
      name: c2
      group: g2
      count: 2
      topic: [t1]
      processing_time: 100us
      stalls:
        -
          at: 269ms
          for: 4ms
        -
          at: 287ms
          for: 8ms
      config:
        session.timeout.ms: 9000
        heartbeat.interval.ms: 1500
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.CooperativeStickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: latest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        isolation.level: read_committed
        fetch.min.bytes: 2000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    -
      name: c3
      group: g3
      count: 3
      topic: [t1]
      instance_ids: true
      racks: true
      config:
        group.protocol: consumer
        group.remote.assignor: range
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 200
        fetch.min.bytes: 1
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 8000
timeline:
  -
    at: 3004ms
    for: 1ms
    fault: kill
    target:
      leader_of: t1/0
  -
    at: 3006ms
    operator: restart
    target:
      leader_of: t1/0
  -
    at: 10878ms
    fault: reset_connections
    target: controllers
  -
    at: 3001ms
    operator: reassign
    to:
      nodes: [broker-1, broker-3, broker-2]
    partition: t1/2
    throttle: 1MB
  -
    at: 15184ms
    for: 7ms
    fault: link
    between: [[broker-1, broker-3], [broker-2]]
    latency: 4ms
    jitter: 7ms
    loss: 5%
    duplicate: 5%
    reorder: 3%
    corrupt: 3%
    bandwidth: 100kbit
  -
    at: 3s
    for: 1ms
    fault: link
    zones: [c, e]
    latency: 3ms
    jitter: 333ms
    loss: 8%
    duplicate: 2%
    reorder: 2%
  -
    at: 3037ms
    for: 1ms
    operator: admin_storm
    partitions: 4
    rate: 9/s
    names: 3
  -
    at: 3105ms
    operator: add_brokers
    zones: [c]
  -
    at: 4660ms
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
  minimums:
    acked: 0
    faults: 4
checks:
  porcupine: 100%
