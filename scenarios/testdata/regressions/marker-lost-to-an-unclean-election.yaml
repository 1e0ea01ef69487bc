name: marker-lost-to-an-unclean-election
description: "The new leader has the records of a transaction without its marker, so a read_committed group stops there."
seed: 1919
duration: 23s
settle: 75s

cluster:
  zones: [a, b, c, d, e]
  controllers: { count: 5 }
  brokers:
    nodes: [d, a, e, a, c, e, b]
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      group.initial.rebalance.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 5
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 2
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 12000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 4000
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.snapshot.update.records.per.snapshot: 50
      share.coordinator.state.topic.prune.interval.ms: 2000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 12000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 2400
      controller.quorum.election.timeout.ms: 300
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.fetch.backoff.ms: 100
      replica.socket.timeout.ms: 4000
      request.timeout.ms: 4000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      max.connections.per.ip: 500
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 14ms, jitter: 10ms, bandwidth: 20Mbit }
    idle_timeout: 9s
    dns_cache: 5s
  disks: { queue_depth: 1, flush: "every 20" }
  offsets_history: { size: 100MB }
  transactions_history: { size: 100MB }

topics:
  t1:
    partitions: 7
    replication.factor: 3
    config:
      min.insync.replicas: 3
      unclean.leader.election.enable: true
      segment.ms: 2000
      compression.type: producer
      preallocate: true
      max.message.bytes: 20000
  t2:
    partitions: 1
    replication.factor: 5
    config:
      min.insync.replicas: 3
      unclean.leader.election.enable: true
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      segment.index.bytes: 48

quotas:
  - { client: admin, controller_mutation_rate: 20 }

workload:
  producers:
    - name: p1
      topic: t2
      executor: constant-arrival-rate
      rate: 59/s
      message_size: 1kB
      keys: { distribution: uniform, cardinality: 81 }
      transaction: { every: 63ms }
      start_at: 1s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 2147483647
        compression.type: lz4
        request.timeout.ms: 7000
        delivery.timeout.ms: 9000
        buffer.memory: 200000
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        transaction.timeout.ms: 3000
    - name: leaker
      topic: t1
      executor: constant-arrival-rate
      rate: 5/s
      message_size: 32B
      keys: { distribution: uniform }
      start_at: 3023ms
      for: 9001ms
      new_clients: { rate: 700/s, leak: true, connections: 10 }
  consumers:
    - name: c1
      group: g1
      count: 3
      zone: a
      topic: [t2]
      processing_time: 100us
      start_at: 1s
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 11000
        heartbeat.interval.ms: 2200
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.RoundRobinAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        fetch.min.bytes: 1
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 2000
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        connections.max.idle.ms: 3000
        max.poll.interval.ms: 8000
      state: { size: 200kB, volume: persistent, restore_rate: 200kB, updates: 10% }

timeline:
  - { at: 12023ms, for: 500ms, fault: kill, target: { clients: leaker } }
  - { at: 18872ms, for: 200ms, fault: kill, target: { clients: p1-1 } }
  - { at: 3600ms, for: 14614ms, fault: partition, shape: majorities-ring }
  - { at: 15744ms, for: 5113ms, fault: pause, target: { random: 7 } }
  - { at: 15678ms, fault: dns, target: all, change_ip: true }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 5 }
