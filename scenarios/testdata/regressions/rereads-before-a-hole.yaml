name: rereads-before-a-hole
description: "A power loss destroys the metadata of a remote segment, and a consumer rereads the log up to the hole for ever."
seed: 665
duration: 90s
settle: 75s

cluster:
  zones: [a, b]
  controllers: { nodes: [a] }
  brokers:
    per_zone: 3
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 10000
      group.initial.rebalance.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 20
      replica.fetch.max.bytes: 262144
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 2
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 15000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 3000
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 3
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 8000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 1600
      controller.quorum.election.timeout.ms: 3000
      controller.quorum.fetch.timeout.ms: 1000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
      offsets.retention.minutes: 1
      offsets.retention.check.interval.ms: 5000
      remote.log.storage.system.enable: true
      rlmm.config.remote.log.metadata.topic.replication.factor: 3
      rlmm.config.remote.log.metadata.topic.num.partitions: 1
      rlmm.config.remote.log.metadata.topic.min.isr: 1
      remote.log.manager.task.interval.ms: 300
      follower.fetch.last.tiered.offset.enable: true
      remote.log.manager.copier.thread.pool.size: 2
      remote.log.manager.expiration.thread.pool.size: 1
      remote.fetch.max.wait.ms: 2000
  network:
    same_zone: { latency: 300us }
    cross_zone: { jitter: 1ms, bandwidth: 1Gbit }
    links:
      - { between: [a, b], link: { latency: 46ms } }
  disks:
    write_latency: 1ms
    sync_latency: 10ms
    queue_depth: 1
    count: 2
    flush: "every 20"
  object_store: { timeout: 3s }

topics:
  t1:
    partitions: 1
    replication.factor: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 4194304
      remote.storage.enable: true
      segment.ms: 2000
      local.retention.ms: 6000
      local.retention.bytes: 1

workload:
  producers:
    - name: p1
      count: 2
      zone: a
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 20ms
      message_size: 32B
      keys: { distribution: uniform, cardinality: 475 }
      tombstones: 40%
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 8
        retries: 0
        linger.ms: 200
        batch.size: 500
        compression.type: snappy
        request.timeout.ms: 3000
        delivery.timeout.ms: 5000
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p2
      count: 2
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 166ms
      message_size: 32B
      keys: { distribution: uniform, cardinality: 371 }
      config:
        acks: 0
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        retries: 2147483647
        batch.size: 500
        compression.type: lz4
        request.timeout.ms: 3000
        delivery.timeout.ms: 15000
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
  consumers:
    - name: late
      group: late
      topic: [t1]
      start_at: 45443ms
      racks: true
      config:
        session.timeout.ms: 10000
        auto.offset.reset: earliest
        max.poll.interval.ms: 15000
        isolation.level: read_committed

timeline:
  - { at: 3039ms, operator: reassign, to: { nodes: [broker-3, broker-2] }, partition: t1/0, throttle: 1MB }
  - { at: 3015ms, fault: reset_connections, target: minority }
  - at: 4921ms
    for: 13204ms
    fault: link
    zones: [b, a]
    latency: 344ms
    jitter: 4ms
    loss: 10%
    duplicate: 2%
    reorder: 1%
    corrupt: 3%
  - { at: 27281ms, for: 19610ms, fault: stress, target: { follower_of: t1/0 }, cpu: 99% }
  - { at: 47036ms, for: 15938ms, fault: power_loss, target: all }
  - { at: 72974ms, operator: restart, target: all }
  - { at: 41854ms, for: 3581ms, fault: hold_rpc, api: Fetch, from: { follower_of: t1/0 }, to: brokers }

expect:
  safety: [all_read]
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
    stable_groups: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 5 }

checks:
  porcupine: 100%
