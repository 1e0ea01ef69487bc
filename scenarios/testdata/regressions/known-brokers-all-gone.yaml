# Rule: A consumer that restarts after all its bootstrap servers were decommissioned cannot find the cluster, which is
# no liveness failure.
name: known-brokers-all-gone
description: "A consumer starts again when the only broker that it bootstraps from has been decommissioned."
seed: 2
duration: 38s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers:
    count: 1
  brokers:
    count: 1
    config:
      offsets.topic.replication.factor: 1
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 4000
      group.initial.rebalance.delay.ms: 1000
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 0
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      controller.quorum.election.timeout.ms: 300
      replica.fetch.wait.max.ms: 50
      log.flush.start.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
      producer.id.expiration.ms: 20000
      producer.id.expiration.check.interval.ms: 3000
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 20ms
      jitter: 16ms
    links:
      -
        between: [a, a]
        link:
          latency: 22ms
  disks:
    write_latency: 0ns
    sync_latency: 0ns
    flush: "every 20"
topics:
  t1:
    partitions: 4
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.ms: 2000
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      compression.type: producer
      preallocate: true
      segment.bytes: 4194304
      max.message.bytes: 20000
  t2:
    partitions: 3
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.ms: 10000
      segment.index.bytes: 48
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.01
      delete.retention.ms: 40000
      compression.type: lz4
      segment.bytes: 4194304
      max.message.bytes: 20000
workload:
  producers:
    -
      name: p1
      topic: t2
      executor: ramping-arrival-rate
      rate: 14/s
      stages:
        -
          duration: 7s
          target: 14/s
      message_size: 100B
      keys:
        distribution: sequential
        cardinality: 230
      tombstones: 40%
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        retries: 2147483647
        linger.ms: 20
        batch.size: 0
        compression.type: gzip
        request.timeout.ms: 6000
        delivery.timeout.ms: 10000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
    -
      name: p2
      count: 2
      zone: b
      topic: t2
      executor: shared-iterations
      records: 44
      message_size: 1kB
      keys:
        distribution: uniform
        cardinality: 8
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        linger.ms: 0
        batch.size: 65536
        request.timeout.ms: 10000
        delivery.timeout.ms: 14000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    -
      name: c1
      group: g1
      racks: true
      topic: [t1, t2]
      pauses:
        -
          at: 14ms
          for: 4218ms
        -
          at: 14232ms
          for: 10s
      instance_ids: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1000
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        metadata.max.age.ms: 2000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        max.poll.interval.ms: 15000
    -
      name: c2
      group: g2
      racks: true
      count: 2
      topic: [t1, t2]
      stop_at: 5s
      instance_ids: true
      config:
        session.timeout.ms: 7000
        heartbeat.interval.ms: 1400
        auto.offset.reset: latest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.RoundRobinAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        max.poll.records: 200
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 8000
timeline:
  -
    at: 3003ms
    operator: add_brokers
    zones: [a]
  -
    at: 5546ms
    operator: decommission
    target:
      node: broker-1
  -
    at: 3046ms
    for: 15ms
    fault: stress
    target:
      node: controller-1
    cpu: 50%
  -
    at: 3003ms
    for: 1ms
    fault: link
    zones: [a, b]
    latency: 42ms
    jitter: 439ms
    loss: 17%
    duplicate: 2%
    reorder: 4%
    corrupt: 3%
  -
    at: 15110ms
    fault: reset_connections
    target: brokers
  -
    at: 9050ms
    for: 2ms
    fault: link
    zones: [a, b]
    latency: 107ms
    jitter: 22ms
    duplicate: 4%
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
    faults: 4
