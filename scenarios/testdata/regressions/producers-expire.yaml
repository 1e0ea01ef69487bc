# Rule: no_broker_duplicates does not apply if producer.id.expiration.ms can elapse within the run.
name: producers-expire
description: "Batches older than producer.id.expiration.ms are not known again."
seed: 4
duration: 47s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers:
    count: 1
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 2
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      leader.imbalance.check.interval.seconds: 5
      replica.fetch.max.bytes: 262144
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 2
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      controller.quorum.election.timeout.ms: 300
      controller.quorum.fetch.timeout.ms: 5000
      broker.heartbeat.interval.ms: 500
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      replica.socket.timeout.ms: 4000
      log.flush.offset.checkpoint.interval.ms: 1000
      producer.id.expiration.ms: 20000
      producer.id.expiration.check.interval.ms: 3000
  network:
    same_zone:
      latency: 300us
      jitter: 1ms
    cross_zone:
      latency: 9ms
      jitter: 6ms
      bandwidth: 20Mbit
    interface: 100Mbit
  disks:
    sync_latency: 10ms
    flush: "every 20"
topics:
  t1:
    partitions: 4
    replication.factor: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
      segment.ms: 10000
      index.interval.bytes: 64
      segment.index.bytes: 48
      cleanup.policy: "compact,delete"
      min.cleanable.dirty.ratio: 0.01
      delete.retention.ms: 1000
      max.compaction.lag.ms: 6000
      compression.type: lz4
      segment.bytes: 1048576
      max.message.bytes: 20000
workload:
  producers:
    -
      name: p1
      count: 2
      topic: t1
      executor: ramping-arrival-rate
      rate: 40/s
      stages:
        -
          duration: 1s
          target: 2/s
        -
          duration: 11s
          target: 47/s
      message_size: 100B
      keys:
        distribution: sequential
        cardinality: 1
      tombstones: 40%
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        retries: 3
        batch.size: 0
        compression.type: lz4
        request.timeout.ms: 2000
        delivery.timeout.ms: 22000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
    -
      name: p2
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 127ms
      message_size: 100B
      keys:
        distribution: hot
        cardinality: 8
      tombstones: 40%
      batch_records: 7
      start_at: 22s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        retries: 3
        linger.ms: 0
        batch.size: 65536
        request.timeout.ms: 7000
        delivery.timeout.ms: 9000
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    -
      name: c1
      group: g1
      racks: true
      topic: [t1]
      processing_time: 100us
      start_at: 3s
      instance_ids: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 2000
        auto.offset.reset: earliest
        enable.auto.commit: true
        max.poll.records: 50
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
timeline:
  -
    at: 3001ms
    for: 5731ms
    fault: partition
    between: [[broker-1, controller-1], [broker-2]]
    direction: to
  -
    at: 3001ms
    fault: reset_connections
    target:
      leader_of: t1/0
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
