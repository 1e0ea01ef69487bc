# Rule: A read_committed share group is not stuck if only aborted records follow what it has received.
name: share-group-behind-an-abort
description: "A random cluster under random load and random faults."
seed: 102867069
duration: 78s
settle: 75s

cluster:
  zones: [a, b]
  controllers: { count: 5 }
  brokers:
    count: 6
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=1"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      replica.lag.time.max.ms: 10000
      leader.imbalance.check.interval.seconds: 5
      replica.fetch.max.bytes: 262144
      controlled.shutdown.enable: false
      max.incremental.fetch.session.cache.slots: 0
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 9000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 3000
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.snapshot.update.records.per.snapshot: 3
      share.coordinator.state.topic.prune.interval.ms: 2000
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 11000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 2200
      controller.quorum.election.timeout.ms: 3000
      replica.fetch.wait.max.ms: 2000
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 1ms, jitter: 13ms, bandwidth: 20Mbit }
    links:
      - { between: [b, b], link: { latency: 72ms } }
    dns_cache: 5s
  disks: { write_latency: 1ms, sync_latency: 10ms }

topics:
  t1:
    partitions: 4
    replication.factor: 2
    config:
      min.insync.replicas: 1
      segment.ms: 10000
      compression.type: lz4
      preallocate: true
      segment.bytes: 1048576
      max.message.bytes: 20000
  t2:
    partitions: 8
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.ms: 10000
      segment.jitter.ms: 1500

groups:
  g1:
    config:
      share.auto.offset.reset: latest
      share.record.lock.duration.ms: 15000
      share.delivery.count.limit: 2
      share.isolation.level: read_committed
      share.partition.max.record.locks: 100

workload:
  producers:
    - name: p1
      count: 2
      topic: t2
      executor: shared-iterations
      records: 24
      message_size: 100B
      keys: { distribution: sequential, cardinality: 1 }
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 3
        linger.ms: 20
        batch.size: 65536
        compression.type: zstd
        request.timeout.ms: 2000
        delivery.timeout.ms: 14000
        buffer.memory: 200000
        partitioner.ignore.keys: true
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p2
      count: 2
      topic: t2
      executor: constant-vus
      vus: 1
      think_time: 20ms
      message_size: 32B
      keys: { distribution: zipf, cardinality: 1 }
      tombstones: 5%
      batch_records: 1
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        retries: 3
        linger.ms: 200
        batch.size: 0
        request.timeout.ms: 3000
        delivery.timeout.ms: 5000
        buffer.memory: 200000
        max.request.size: 30000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
    - name: p3
      topic: t1
      executor: constant-arrival-rate
      rate: 52/s
      message_size: 32B
      keys: { distribution: uniform, cardinality: 6 }
      tombstones: 40%
      transaction: { every: 313ms, abort: 30% }
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        retries: 3
        linger.ms: 0
        compression.type: none
        request.timeout.ms: 2000
        delivery.timeout.ms: 7000
        max.block.ms: 2000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        transaction.timeout.ms: 10000
  consumers:
    - name: c1
      group: g1
      share: true
      renew: true
      count: 2
      zone: b
      topic: [t1]
      pauses:
        - { at: 1611ms, for: 5s }
      config:
        share.acquire.mode: record_limit
        fetch.max.wait.ms: 50
        max.poll.records: 20
        max.partition.fetch.bytes: 10000
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000

expect:
  loss: predicted
  minimums: { acked: 0 }

checks:
  porcupine: 100%
