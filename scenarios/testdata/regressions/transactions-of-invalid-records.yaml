# Rule: A producer whose transactions fail on rejected records is stuck for that reason.
name: transactions-of-invalid-records
description: "A random cluster under random load and random faults."
seed: 24886
duration: 68s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers:
    per_zone: 2
    config:
      offsets.topic.replication.factor: 2
      transaction.state.log.replication.factor: 2
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 4000
      replica.fetch.max.bytes: 262144
      controlled.shutdown.enable: false
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 7000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 1750
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 2
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 1
      share.coordinator.snapshot.update.records.per.snapshot: 3
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 6000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 1500
      controller.quorum.election.timeout.ms: 300
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 50
      log.flush.start.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
      windtunnel.kafka.release: 4.0
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 4ms }
    interface: 100Mbit
  disks: { sync_latency: 10ms }

topics:
  t1:
    partitions: 4
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.ms: 10000
      segment.jitter.ms: 1500
      segment.index.bytes: 400
      retention.ms: 8000
      file.delete.delay.ms: 0
      retention.bytes: 20000
      flush.messages: 50
      flush.ms: 500
      compression.type: zstd
      preallocate: true
      segment.bytes: 4194304

workload:
  producers:
    - name: p1
      count: 2
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 28ms
      message_size: 100B
      keys: { distribution: hot, cardinality: 4 }
      batch_records: 7
      transaction: { every: 2s, abort: 30% }
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        retries: 2147483647
        linger.ms: 20
        request.timeout.ms: 7000
        delivery.timeout.ms: 35000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        transaction.timeout.ms: 3000
    - name: p2
      count: 2
      topic: t1
      executor: constant-arrival-rate
      rate: 58/s
      message_size: 1kB
      keys: { distribution: zipf, cardinality: 2 }
      tombstones: 5%
      batch_records: 1
      start_at: 42s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        retries: 3
        batch.size: 500
        compression.type: zstd
        request.timeout.ms: 7000
        delivery.timeout.ms: 12000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p3
      count: 2
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 21ms
      message_size: 1kB
      keys: { distribution: zipf, cardinality: 16 }
      tombstones: 5%
      batch_records: 1
      start_at: 35s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        retries: 2147483647
        linger.ms: 20
        batch.size: 0
        compression.type: zstd
        request.timeout.ms: 2000
        delivery.timeout.ms: 27000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        metadata.max.age.ms: 2000
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    - name: c1
      group: g1
      count: 2
      topic: [t1]
      start_at: 3s
      racks: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1500
        auto.offset.reset: latest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
    - name: c1-other
      group: g1
      count: 2
      topic: [t1]
      start_at: 3s
      stop_at: 4s
      racks: true
      config:
        group.protocol: consumer
        auto.offset.reset: latest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000

timeline:
  - { at: 3003ms, operator: add_brokers, zones: [a] }
  - { at: 3135ms, operator: decommission, target: { node: broker-1 } }
  - { at: 3022ms, operator: alter_config, topic: t1, config: { segment.ms: 3000 } }
  - { at: 3004ms, for: 3ms, fault: hold_rpc, api: AlterPartition, from: { coordinator_of: g1 }, to: controllers }
  - { at: 8271ms, fault: reset_connections, target: { clients: p3-1 } }
  - { at: 3203ms, fault: clock, target: brokers, bump: "-2590704s" }
  - { at: 3012ms, for: 365ms, fault: pause, target: brokers }
  - { at: 3001ms, operator: upgrade, gap: 107ms, software: 4.4 }
  - { at: 3597ms, operator: upgrade, release_version: 4.4 }
  - { at: 3600ms, operator: downgrade, features: { transaction.version: 0 } }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 4 }
