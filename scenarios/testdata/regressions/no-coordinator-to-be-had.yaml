# Rule: A group need not make progress if every broker that could coordinate it stays down.
name: no-coordinator-to-be-had
description: "The only broker that may lead the group's partition of __consumer_offsets stays down."
seed: 63
duration: 22s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers:
    count: 3
  brokers:
    count: 3
    config:
      offsets.topic.replication.factor: 3
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 10000
      group.initial.rebalance.delay.ms: 0
      leader.imbalance.check.interval.seconds: 20
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      controlled.shutdown.enable: false
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 50
      replica.socket.timeout.ms: 4000
      log.flush.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 26ms
      jitter: 15ms
    interface: 100Mbit
  disks:
    flush: "every 1"
topics:
  t1:
    partitions: 3
    replication.factor: 3
    config:
      min.insync.replicas: 2
      segment.ms: 2000
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      segment.index.bytes: 48
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.5
      delete.retention.ms: 600000
      min.compaction.lag.ms: 5000
      compression.type: producer
      segment.bytes: 4194304
      max.message.bytes: 20000
  t2:
    partitions: 1
    replication.factor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      index.interval.bytes: 64
      segment.index.bytes: 48
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.5
      segment.ms: 4000
      delete.retention.ms: 40000
      message.timestamp.type: LogAppendTime
      preallocate: true
workload:
  producers:
    -
      name: p1
      count: 2
      topic: t2
      executor: ramping-arrival-rate
      rate: 119/s
      stages:
        -
          duration: 1s
          target: 12/s
        -
          duration: 2s
          target: 5/s
        -
          duration: 4s
          target: 2/s
      message_size: 32B
      keys:
        distribution: zipf
        cardinality: 349
      tombstones: 5%
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        linger.ms: 20
        batch.size: 500
        request.timeout.ms: 9000
        delivery.timeout.ms: 33000
        max.block.ms: 10000
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    -
      name: c1
      group: g1
      count: 3
      topic: [t1, t2]
      processing_time: 100us
      instance_ids: true
      config:
        session.timeout.ms: 7000
        heartbeat.interval.ms: 1400
        auto.offset.reset: latest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.StickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        max.poll.records: 50
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
        metadata.max.age.ms: 10000
    -
      name: c2
      group: g2
      count: 2
      zone: a
      topic: [t1, t2]
      processing_time: 100us
      stalls:
        -
          at: 3ms
          for: 2889ms
        -
          at: 2922ms
          for: 96ms
      config:
        session.timeout.ms: 9000
        heartbeat.interval.ms: 1500
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 60000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
timeline:
  -
    at: 3003ms
    for: 11ms
    fault: disk
    target:
      zone: a
    error: 43%
  -
    at: 14649ms
    for: 8ms
    fault: kill
    target:
      leader_of: t2/0
  -
    at: 14671ms
    operator: restart
    target:
      leader_of: t2/0
  -
    at: 3002ms
    for: 56ms
    fault: partition
    shape: halves
  -
    at: 3006ms
    fault: power_loss
    target:
      node: broker-3
  -
    at: 3051ms
    for: 952ms
    fault: kill
    target: brokers
  -
    at: 4738ms
    operator: restart
    target: brokers
  -
    at: 4760ms
    operator: add_partitions
    topic: t1
    partitions: 7
  -
    at: 3134ms
    for: 88ms
    fault: link
    between: [[broker-1, controller-2], [broker-2, broker-3]]
    latency: 4ms
    jitter: 1ms
    loss: 6%
    duplicate: 3%
    reorder: 5%
    corrupt: 5%
  -
    at: 3280ms
    for: 1ms
    fault: pause
    target: majority
expect:
  loss: predicted
  minimums:
    acked: 0
    faults: 7
