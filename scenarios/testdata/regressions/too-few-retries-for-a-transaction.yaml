# Rule: With few retries, a transaction's first records can fail while the one before it is being completed.
name: too-few-retries-for-a-transaction
description: "A random cluster under random load and random faults."
seed: 11
duration: 49s
settle: 75s

cluster:
  zones: [a, b]
  controllers: { count: 5 }
  brokers:
    nodes: [b, b, b, b, b]
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 4000
      leader.imbalance.check.interval.seconds: 20
      replica.fetch.max.bytes: 262144
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 2
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 14000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 2800
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 1
      share.coordinator.state.topic.prune.interval.ms: 2000
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 15000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 3000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 2000
      replica.fetch.response.max.bytes: 30000
      replica.socket.timeout.ms: 4000
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 8ms, jitter: 1ms }
    dns_cache: 0ns
  disks: { sync_latency: 10ms, flush: "every 1" }

topics:
  t1:
    partitions: 7
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.ms: 10000
      index.interval.bytes: 1024
      segment.index.bytes: 400
      retention.ms: 30000
      file.delete.delay.ms: 0
      retention.bytes: 20000
      compression.type: producer
      message.timestamp.type: LogAppendTime
      segment.bytes: 4194304
  t2:
    partitions: 4
    replication.factor: 3
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      index.interval.bytes: 1024
      cleanup.policy: "compact,delete"
      min.cleanable.dirty.ratio: 0.01
      segment.ms: 1000
      delete.retention.ms: 1000
      max.compaction.lag.ms: 6000
      preallocate: true
      max.message.bytes: 20000

workload:
  producers:
    - name: p1
      topic: t2
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 5s, target: 1/s }
        - { duration: 6s, target: 200/s }
      message_size: 1kB
      keys: { distribution: hot, cardinality: 2 }
      tombstones: 5%
      config:
        acks: 1
        enable.idempotence: false
        retries: 0
        linger.ms: 0
        batch.size: 0
        compression.type: snappy
        request.timeout.ms: 4000
        delivery.timeout.ms: 6000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        max.request.size: 30000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p2
      count: 3
      zone: a
      topic: t1
      executor: constant-arrival-rate
      rate: 82/s
      message_size: 100B
      keys: { distribution: zipf, cardinality: 12 }
      transaction: { every: 854ms, abort: 30% }
      config:
        acks: all
        enable.idempotence: true
        retries: 3
        linger.ms: 0
        compression.type: snappy
        request.timeout.ms: 3000
        delivery.timeout.ms: 10000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        transaction.timeout.ms: 10000
    - name: p3
      count: 3
      topic: t2
      executor: ramping-arrival-rate
      rate: 129/s
      stages:
        - { duration: 7s, target: 10/s }
        - { duration: 4s, target: 177/s }
      message_size: 32B
      keys: { distribution: sequential, cardinality: 39 }
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        retries: 2147483647
        batch.size: 0
        compression.type: lz4
        request.timeout.ms: 4000
        delivery.timeout.ms: 34000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        connections.max.idle.ms: 3000
        socket.connection.setup.timeout.ms: 1000
  consumers:
    - name: c1
      group: g1
      topic: [t1, t2]
      stop_at: 1s
      racks: true
      config:
        session.timeout.ms: 15000
        heartbeat.interval.ms: 3000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RoundRobinAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        isolation.level: read_committed
        fetch.min.bytes: 1
        fetch.max.bytes: 20000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
    - name: c2
      group: g2
      zone: a
      topic: [t2]
      stop_at: 2s
      instance_ids: true
      config:
        session.timeout.ms: 12000
        heartbeat.interval.ms: 4000
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.StickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        max.poll.records: 200
        fetch.min.bytes: 2000
        fetch.max.bytes: 20000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
    - name: c2-other
      group: g2
      zone: a
      topic: [t2]
      instance_ids: true
      config:
        group.protocol: consumer
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        max.poll.records: 200
        fetch.min.bytes: 2000
        fetch.max.bytes: 20000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000

timeline:
  - { at: 3343ms, fault: reset_connections, target: majority }
  - { at: 3s, for: 35ms, fault: hold_rpc, api: Produce, from: { clients: p1 }, to: brokers }
  - { at: 3003ms, operator: alter_config, topic: t2, config: { unclean.leader.election.enable: true } }
  - { at: 31259ms, fault: reset_connections, target: { clients: p1-1 } }
  - { at: 33380ms, operator: move_leader, to: { node: broker-4 }, partition: t1/5 }
  - { at: 40099ms, for: 4ms, fault: partition, between: [[broker-1, broker-4], [broker-2, broker-3, controller-5]], direction: to }

expect:
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 4 }
