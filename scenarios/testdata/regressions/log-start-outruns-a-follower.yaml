name: log-start-outruns-a-follower
description: "The leader's log start moves every two seconds, and so do the fetches of a follower's idle partitions."
seed: 9800
duration: 20s
settle: 75s

cluster:
  zones: [a, b, c, d, e]
  controllers: { nodes: [b, e, a] }
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 10000
      group.initial.rebalance.delay.ms: 0
      leader.imbalance.check.interval.seconds: 5
      replica.fetch.max.bytes: 262144
      metadata.log.max.record.bytes.between.snapshots: 2048
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 13000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 4333
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 1
      share.coordinator.snapshot.update.records.per.snapshot: 3
      share.coordinator.state.topic.prune.interval.ms: 2000
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 6000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 1200
      controller.quorum.fetch.timeout.ms: 5000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 2000
      replica.fetch.backoff.ms: 100
      log.flush.offset.checkpoint.interval.ms: 1000
      max.connections: 2000
  network:
    same_zone: { latency: 300us, jitter: 1ms }
    cross_zone: { latency: 18ms, jitter: 18ms, bandwidth: 1Gbit }
    dns_cache: 0ns
  disks: { write_latency: 0ns, sync_latency: 10ms, queue_depth: 1, flush: "every 20" }
  offsets_history: { size: 100MB }
  transactions_history: { size: 100MB }

topics:
  t1:
    partitions: 4
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.index.bytes: 400
      compression.type: zstd
  dlq.g1:
    partitions: 1
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.index.bytes: 400
      compression.type: zstd
      errors.deadletterqueue.group.enable: true

groups:
  g1:
    config:
      share.auto.offset.reset: earliest
      share.record.lock.duration.ms: 15000
      share.partition.max.record.locks: 100
      errors.deadletterqueue.topic.name: dlq.g1
      errors.deadletterqueue.copy.record.enable: true

workload:
  producers:
    - name: p1
      count: 2
      zone: d
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 129ms
      message_size: 1kB
      keys: { distribution: sequential, cardinality: 65 }
      tombstones: 40%
      batch_records: 1
      start_at: 3s
      config:
        acks: all
        enable.idempotence: true
        retries: 2147483647
        linger.ms: 200
        batch.size: 500
        compression.type: zstd
        request.timeout.ms: 10000
        delivery.timeout.ms: 37000
        partitioner.ignore.keys: true
        max.request.size: 30000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
    - name: p2
      count: 3
      topic: t1
      executor: ramping-arrival-rate
      rate: 147/s
      stages:
        - { duration: 5s, target: 5/s }
        - { duration: 3s, target: 1/s }
      message_size: 32B
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        linger.ms: 200
        batch.size: 500
        compression.type: snappy
        request.timeout.ms: 5000
        delivery.timeout.ms: 15000
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
    - name: p3
      count: 2
      zone: b
      topic: t1
      executor: constant-vus
      vus: 1
      think_time: 23ms
      message_size: 1kB
      keys: { distribution: uniform, cardinality: 112 }
      tombstones: 5%
      batch_records: 7
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        retries: 2147483647
        linger.ms: 200
        compression.type: zstd
        request.timeout.ms: 5000
        delivery.timeout.ms: 15000
        max.block.ms: 10000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    - name: c1
      group: g1
      share: true
      release: 2%
      reject: 1%
      count: 3
      topic: [t1]
      processing_time: 1ms
      pauses:
        - { at: 10s, for: 4ms }
      config:
        fetch.max.wait.ms: 50
        max.poll.records: 20
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000

timeline:
  - { at: 3012ms, for: 22ms, fault: zone_outage, target: { zone: d }, mode: kill }
  - { at: 3042ms, for: 6603ms, fault: partition, shape: majorities-ring }
  - { at: 6923ms, for: 7919ms, fault: power_loss, target: { node: broker-2 } }
  - { at: 10882500us, operator: restore_backup, target: { node: broker-2 }, age: 1372ms }
  - { at: 15469ms, fault: dns, target: active_controller, change_ip: true }
  - { at: 15469ms, for: 54ms, operator: admin_storm, partitions: 2, rate: 39/s, names: 18 }
  - { at: 8042ms, operator: add_brokers, zones: [d] }
  - { at: 8061ms, operator: decommission, target: { node: broker-3 } }
  - { at: 15469ms, for: 3ms, fault: power_loss, target: { node: broker-4 } }
  - { at: 15472ms, for: 2035ms, fault: zone_outage, target: { zone: a } }
  - { at: 16489500us, operator: restore_backup, target: { node: broker-1 }, age: 16489ms }

expect:
  safety: [all_read]
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
    stable_groups: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 6 }
