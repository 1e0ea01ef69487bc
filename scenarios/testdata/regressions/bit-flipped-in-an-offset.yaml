# Rule: A flipped bit in a batch's base offset moves its records, and no CRC shows it.
name: bit-flipped-in-an-offset
description: "A random cluster under random load and random faults."
seed: 4294967295
duration: 20s
settle: 75s

cluster:
  zones: [a]
  controllers: { nodes: [a, a, a, a, a] }
  brokers:
    per_zone: 8
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=1"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      replica.lag.time.max.ms: 10000
      group.initial.rebalance.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 5
      replica.fetch.max.bytes: 262144
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 9000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 1800
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 3
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 12000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 3000
      controller.quorum.election.timeout.ms: 300
      controller.quorum.fetch.timeout.ms: 5000
      replica.fetch.wait.max.ms: 2000
      replica.fetch.response.max.bytes: 30000
      replica.socket.timeout.ms: 4000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 2ms, bandwidth: 1Gbit }
    dns_cache: 0ns
  disks: { write_latency: 1ms, sync_latency: 10ms, flush: before_ack }

topics:
  t1:
    partitions: 8
    replication.factor: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      retention.ms: 30000
      file.delete.delay.ms: 0
      compression.type: zstd
      message.timestamp.type: LogAppendTime
  t2:
    partitions: 5
    replication.factor: 4
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
      segment.ms: 10000
      segment.jitter.ms: 1500
      index.interval.bytes: 1024
      compression.type: producer
      segment.bytes: 1048576
  dlq.g1:
    partitions: 2
    replication.factor: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      file.delete.delay.ms: 0
      compression.type: zstd
      message.timestamp.type: LogAppendTime
      errors.deadletterqueue.group.enable: true

groups:
  g1:
    config:
      share.auto.offset.reset: earliest
      share.record.lock.duration.ms: 15000
      share.delivery.count.limit: 10
      share.isolation.level: read_committed
      share.partition.max.record.locks: 100
      errors.deadletterqueue.topic.name: dlq.g1
      errors.deadletterqueue.copy.record.enable: false

workload:
  producers:
    - name: p1
      zone: a
      topic: t2
      executor: ramping-arrival-rate
      rate: 7/s
      stages:
        - { duration: 3s, target: 0/s }
        - { duration: 4s, target: 2/s }
        - { duration: 1s, target: 1/s }
      message_size: 100B
      keys: { distribution: hot, cardinality: 398 }
      tombstones: 5%
      config:
        acks: 0
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        retries: 3
        batch.size: 65536
        request.timeout.ms: 4000
        delivery.timeout.ms: 26000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p2
      count: 3
      zone: a
      topic: t2
      executor: constant-vus
      vus: 2
      think_time: 27ms
      message_size: 1kB
      keys: { distribution: uniform, cardinality: 88 }
      batch_records: 1
      start_at: 1s
      config:
        acks: 1
        enable.idempotence: false
        max.in.flight.requests.per.connection: 5
        retries: 3
        linger.ms: 0
        batch.size: 0
        request.timeout.ms: 10000
        delivery.timeout.ms: 14000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        connections.max.idle.ms: 3000
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    - name: c1
      group: g1
      share: true
      topic: [t1]
      processing_time: 1ms
      pauses:
        - { at: 19ms, for: 351ms }
      config:
        fetch.max.wait.ms: 2000
        max.poll.records: 200
        max.partition.fetch.bytes: 10000
        metadata.max.age.ms: 2000
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: c2
      group: g2
      count: 2
      topic: [t1, t2]
      processing_time: 100us
      pauses:
        - { at: 14ms, for: 19ms }
        - { at: 34ms, for: 2ms }
      instance_ids: true
      racks: true
      config:
        group.protocol: consumer
        group.remote.assignor: range
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        fetch.min.bytes: 1
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        max.poll.interval.ms: 15000
    - name: c3
      group: g3
      count: 2
      topic: [t1]
      instance_ids: true
      racks: true
      config:
        group.protocol: consumer
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        fetch.min.bytes: 1
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000

timeline:
  - { at: 3s, fault: reset_connections, target: { clients: p1-1 } }
  - { at: 3001ms, operator: restart, target: one, change_ip: true, down_for: 1405ms }
  - { at: 3246ms, for: 2ms, fault: hold_rpc, api: Fetch, from: one, to: brokers }
  - { at: 3428ms, fault: disk, target: { leader_of: t2/0 }, bitflip: 1 }
  - { at: 3003ms, for: 96ms, fault: clock, target: { follower_of: dlq.g1/0 }, drift: "-50ms" }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 4 }

checks:
  porcupine: 100%
