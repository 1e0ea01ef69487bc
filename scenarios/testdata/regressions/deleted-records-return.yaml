name: deleted-records-return
description: "A follower that has missed delete_records becomes the leader, after a group has moved past the deleted records."
seed: 1861064
duration: 23s
settle: 75s

cluster:
  zones: [a, b, c, d]
  controllers: { nodes: [d, c, d, a, b] }
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 4000
      replica.fetch.max.bytes: 262144
      metadata.log.max.record.bytes.between.snapshots: 2048
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 11000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 2750
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 7000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 2333
      controller.quorum.fetch.timeout.ms: 1000
      replica.fetch.wait.max.ms: 50
      replica.socket.timeout.ms: 4000
      request.timeout.ms: 4000
      log.flush.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
    liveness_probe: { kill_unless_serving_after: 21s }
    stop_time: 24ms
    termination_grace_period: 1s
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 3ms, jitter: 18ms, bandwidth: 1Gbit }
    interface: 100Mbit
    dns_cache: 0ns
  disks: { write_latency: 1ms, sync_latency: 10ms, queue_depth: 1, count: 2 }

topics:
  t1:
    partitions: 1
    replication.factor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.ms: 10000
      segment.jitter.ms: 1500
      flush.messages: 50
      flush.ms: 500
      compression.type: zstd
      preallocate: true
      segment.bytes: 4194304
      max.message.bytes: 20000

workload:
  producers:
    - name: p1
      count: 2
      zone: b
      topic: t1
      executor: shared-iterations
      records: 148
      message_size: 32B
      keys: { distribution: uniform, cardinality: 977 }
      tombstones: 40%
      batch_records: 7
      config:
        acks: all
        enable.idempotence: false
        retries: 3
        linger.ms: 0
        batch.size: 0
        compression.type: none
        request.timeout.ms: 7000
        delivery.timeout.ms: 8000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        reconnect.backoff.max.ms: 50
        metadata.max.age.ms: 10000
  consumers:
    - name: c1
      group: g1
      count: 3
      topic: [t1]
      pauses:
        - { at: 52ms, for: 2ms }
        - { at: 55ms, for: 119ms }
      config:
        group.protocol: consumer
        group.remote.assignor: range
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 2000
        connections.max.idle.ms: 3000
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 8000
        metadata.max.age.ms: 10000
      sink: { flush_every: 2s, flush_records: 1000, flush_time: 10ms }
    - name: c2
      group: g2
      count: 2
      zone: d
      topic: [t1]
      start_at: 1s
      stop_at: 3s
      instance_ids: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1500
        partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        isolation.level: read_committed
        max.poll.records: 200
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
      new_clients: { rate: 25/h, leak: true, connections: 1 }
      on_error: exit
      restart_backoff: 1s..4s
      termination_grace_period: 2s
      liveness_probe: { kill_unless_serving_after: 2m }
    - name: c3
      group: g3
      count: 2
      topic: [t1]
      pauses:
        - { at: 182ms, for: 3ms }
        - { at: 188ms, for: 559ms }
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1000
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        max.poll.interval.ms: 15000
      state: { size: 200kB, volume: persistent, restore_rate: 200kB, updates: 10% }

timeline:
  - { at: 16016ms, for: 1967ms, fault: kill, target: all }
  - { at: 16072ms, operator: add_partitions, topic: g3-changelog, partitions: 2 }
  - { at: 3008ms, operator: delete_records, partition: t1/0 }
  - at: 3221ms
    for: 16321ms
    fault: link
    between: [[d], [a, b, c]]
    latency: 481ms
    jitter: 7ms
    loss: 7%
    duplicate: 1%
    corrupt: 3%
    bandwidth: 100kbit

expect:
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 2 }

checks:
  porcupine: 100%
