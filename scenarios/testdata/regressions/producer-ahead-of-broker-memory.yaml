# Rule: After a failover, a producer can retry batches older than the five that a leader tracks. The windtunnel behavior
# recognizes them (old-batch in docs/appendix/fidelity.md).
name: producer-ahead-of-broker-memory
description: "A random cluster under random load and random faults."
seed: 370
duration: 28s
settle: 75s

cluster:
  zones: [a]
  controllers: { count: 5 }
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 1
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 10000
      leader.imbalance.check.interval.seconds: 20
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 9000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 3000
      share.coordinator.state.topic.replication.factor: 1
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 1
      share.coordinator.snapshot.update.records.per.snapshot: 3
      share.coordinator.state.topic.prune.interval.ms: 2000
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 15000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 2500
      controller.quorum.election.timeout.ms: 3000
      controller.quorum.fetch.timeout.ms: 1000
      broker.heartbeat.interval.ms: 500
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      replica.socket.timeout.ms: 4000
      request.timeout.ms: 4000
      log.flush.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 6ms, jitter: 3ms, bandwidth: 1Gbit }
    interface: 100Mbit
    idle_timeout: 16s
    dns_cache: 0ns
  disks: { flush: before_ack }

topics:
  t1:
    partitions: 4
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.ms: 2000
      index.interval.bytes: 1024
      compression.type: lz4
      segment.bytes: 4194304
      max.message.bytes: 20000
  t2:
    partitions: 1
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.ms: 2000
      segment.jitter.ms: 1500
      segment.index.bytes: 48
      compression.type: producer
      preallocate: true
      segment.bytes: 1048576
      max.message.bytes: 20000

workload:
  producers:
    - name: p1
      count: 2
      topic: t1
      executor: constant-arrival-rate
      rate: 75/s
      message_size: 32B
      keys: { distribution: uniform, cardinality: 121 }
      tombstones: 5%
      transaction: { every: 1346ms }
      start_at: 1s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        linger.ms: 20
        batch.size: 65536
        compression.type: gzip
        request.timeout.ms: 5000
        delivery.timeout.ms: 19000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 2000
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
        transaction.timeout.ms: 10000
    - name: p2
      topic: t1
      executor: constant-arrival-rate
      rate: 139/s
      message_size: 100B
      keys: { distribution: uniform, cardinality: 7 }
      batch_records: 1
      transaction: { every: 1247ms }
      start_at: 7s
      config:
        acks: all
        enable.idempotence: true
        linger.ms: 0
        compression.type: none
        request.timeout.ms: 3000
        delivery.timeout.ms: 11000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        transaction.timeout.ms: 3000
  consumers:
    - name: c1
      group: g1
      topic: [t2]
      processing_time: 100us
      stalls:
        - { at: 258ms, for: 642ms }
        - { at: 1293ms, for: 2ms }
      racks: true
      config:
        group.protocol: consumer
        group.remote.assignor: range
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        max.poll.interval.ms: 15000
    - name: c2
      group: g2
      zone: a
      topic: [t1]
      processing_time: 100us
      start_at: 5s
      pauses:
        - { at: 11599ms, for: 3ms }
        - { at: 19676ms, for: 15ms }
      instance_ids: true
      config:
        session.timeout.ms: 7000
        heartbeat.interval.ms: 2333
        partition.assignment.strategy: org.apache.kafka.clients.consumer.StickyAssignor
        auto.offset.reset: latest
        enable.auto.commit: true
        max.poll.records: 50
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
    - name: c3
      group: g3
      count: 2
      topic: [t1, t2]
      processing_time: 100us
      start_at: 7s
      stop_at: 12s
      pauses:
        - { at: 7122ms, for: 69ms }
        - { at: 7581ms, for: 3945ms }
      instance_ids: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 2000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.StickyAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        isolation.level: read_committed
        max.poll.records: 50
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 50
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
    - name: c3-other
      group: g3
      count: 2
      topic: [t1, t2]
      processing_time: 100us
      start_at: 7s
      instance_ids: true
      config:
        group.protocol: consumer
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        isolation.level: read_committed
        max.poll.records: 50
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 50
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000

timeline:
  - { at: 3624ms, for: 12289ms, fault: clock, target: one, drift: 285ms }
  - { at: 3052ms, fault: dns, target: { random: 1 }, change_ip: true }
  - { at: 3006ms, for: 217ms, fault: kill, target: one }
  - { at: 24221ms, for: 13ms, fault: link, between: [[broker-1, controller-3, controller-5], [controller-1]], loss: 5% }
  - { at: 14650ms, fault: disk, target: { leader_of: t1/3 }, bitflip: 1 }
  - { at: 4412ms, for: 20s, fault: hold_rpc, api: BrokerHeartbeat, from: all, to: controllers }
  - { at: 7348ms, operator: move_leader, to: { node: broker-1 }, partition: t2/0 }
  - { at: 6590ms, for: 1846ms, fault: kill, target: { nodes: [broker-1, controller-5] } }
  - { at: 7513ms, operator: restore_backup, target: { node: broker-1 }, age: 1484ms }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 7 }
