name: last-commit-without-a-later-poll
description: "A commit fails on a dead connection after the load has ended, and no later poll commits again."
seed: 0
duration: 34s
settle: 75s

cluster:
  zones: [a, b, c, d]
  controllers: { nodes: [a] }
  brokers:
    nodes: [d, d, a, d, b]
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=1"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 10000
      group.initial.rebalance.delay.ms: 1000
      replica.fetch.max.bytes: 262144
      metadata.log.max.record.bytes.between.snapshots: 2048
      max.incremental.fetch.session.cache.slots: 0
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 7000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 2333
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.snapshot.update.records.per.snapshot: 3
      share.coordinator.state.topic.prune.interval.ms: 2000
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 7000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 1400
      controller.quorum.election.timeout.ms: 3000
      replica.fetch.wait.max.ms: 50
      replica.fetch.response.max.bytes: 30000
      log.flush.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
      offsets.retention.minutes: 1
      offsets.retention.check.interval.ms: 5000
      producer.id.expiration.ms: 20000
      producer.id.expiration.check.interval.ms: 3000
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 5ms, jitter: 20ms, bandwidth: 20Mbit }
    interface: 100Mbit
    flow: 100Mbit
    dns_cache: 0ns
  disks: { sync_latency: 10ms, queue_depth: 1, flush: "every 20" }

topics:
  t1:
    partitions: 1
    replication.factor: 2
    config:
      min.insync.replicas: 2
      segment.jitter.ms: 1500
      compression.type: producer
      message.timestamp.type: LogAppendTime
      segment.bytes: 1048576

workload:
  producers:
    - name: p1
      count: 3
      zone: d
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 42ms
      message_size: 32B
      keys: { distribution: uniform, cardinality: 8 }
      tombstones: 5%
      start_at: 6s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        linger.ms: 200
        batch.size: 500
        compression.type: snappy
        request.timeout.ms: 7000
        delivery.timeout.ms: 9000
        max.block.ms: 2000
        partitioner.ignore.keys: true
        max.request.size: 30000
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    - name: c1
      group: g1
      topic: [t1]
      processing_time: 100us
      start_at: 9s
      pauses:
        - { at: 9002ms, for: 5ms }
      racks: true
      config:
        session.timeout.ms: 14000
        heartbeat.interval.ms: 2800
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.RoundRobinAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: earliest
        enable.auto.commit: true
        isolation.level: read_committed
        max.poll.records: 50
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        max.poll.interval.ms: 8000
    - name: c2
      group: g2
      count: 3
      topic: [t1]
      instance_ids: true
      config:
        session.timeout.ms: 9000
        heartbeat.interval.ms: 3000
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.RoundRobinAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: latest
        enable.auto.commit: false
        max.poll.records: 200
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 50
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
      sink: { flush_every: 2s, flush_records: 1000, flush_time: 10ms }
    - name: c2-other
      group: g2
      count: 3
      topic: [t1]
      instance_ids: true
      config:
        group.protocol: consumer
        auto.offset.reset: latest
        enable.auto.commit: false
        max.poll.records: 200
        max.partition.fetch.bytes: 10000
        fetch.max.wait.ms: 50
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000
      sink: { flush_every: 2s, flush_records: 1000, flush_time: 10ms }

timeline:
  - { at: 5950ms, operator: scale, target: { clients: c2-other }, count: 4 }
  - at: 7925ms
    for: 14688ms
    fault: link
    between: [[broker-2], [broker-1, broker-3, broker-4, broker-5, controller-1]]
    latency: 1ms
    jitter: 84ms
    loss: 5%
    duplicate: 4%
    corrupt: 5%
    bandwidth: 1Mbit
  - { at: 7939ms, for: 6797ms, fault: power_loss, target: { nodes: [broker-1, broker-3] } }
  - { at: 11337500us, fault: disk, target: { nodes: [broker-1, broker-3] }, lose: true }
  - { at: 3002ms, operator: alter_config, topic: t1, config: { segment.ms: 3000 } }
  - { at: 3673ms, fault: dns, target: { coordinator_of: g1 }, change_ip: true }
  - { at: 9967ms, for: 17422ms, fault: pause, target: all }
  - { at: 12111500us, for: 18490ms, operator: admin_storm, partitions: 4, rate: 10/s, names: 5 }
  - { at: 7565ms, for: 18047ms, fault: disk, target: { follower_of: t1/0 }, latency: 200ms }
  - at: 3017ms
    for: 10469ms
    fault: link
    between: [[a], [b]]
    latency: 2ms
    jitter: 15ms
    loss: 3%
    duplicate: 5%
    reorder: 4%
    corrupt: 5%
    bandwidth: 100kbit
  - { at: 28740ms, for: 2808ms, fault: kill, target: { clients: c1 } }
  - { at: 7484ms, fault: reset_connections, target: { clients: c2-1 } }

expect:
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 9 }

checks:
  porcupine: 100%
