name: older-move-arrives-last
description: "A broker forwards a reassignment whose connection was reset, after the operator has replaced it with another."
seed: 269
duration: 24s
settle: 75s

cluster:
  zones: [a, b]
  controllers: { count: 3 }
  brokers:
    per_zone: 3
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=1"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      replica.lag.time.max.ms: 10000
      leader.imbalance.check.interval.seconds: 20
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 15000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 2500
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      share.coordinator.state.topic.num.partitions: 1
      share.coordinator.snapshot.update.records.per.snapshot: 3
      share.coordinator.state.topic.prune.interval.ms: 2000
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 7000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 1166
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      replica.fetch.response.max.bytes: 30000
      replica.socket.timeout.ms: 4000
      request.timeout.ms: 4000
      unclean.leader.election.interval.ms: 5000
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 2ms, jitter: 8ms }
    interface: 100Mbit
    dns_cache: 5s
  disks: { sync_latency: 10ms, flush: "every 20" }

topics:
  t1:
    partitions: 5
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.index.bytes: 400
      cleanup.policy: "compact,delete"
      min.cleanable.dirty.ratio: 0.5
      segment.ms: 1000
      delete.retention.ms: 1000
      min.compaction.lag.ms: 200
      max.compaction.lag.ms: 6000
      compression.type: lz4
      preallocate: true
  t2:
    partitions: 5
    replication.factor: 1
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
      segment.ms: 10000
      segment.jitter.ms: 1500
      compression.type: zstd
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 1048576

groups:
  g1:
    config: { share.auto.offset.reset: latest, share.record.lock.duration.ms: 15000 }

workload:
  producers:
    - name: p1
      topic: t1
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 153B
      keys: { distribution: sequential, cardinality: 357 }
      tombstones: 5%
      batch_records: 7
      start_at: 11s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        retries: 3
        linger.ms: 0
        batch.size: 65536
        request.timeout.ms: 4000
        delivery.timeout.ms: 19000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        max.request.size: 30000
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p2
      count: 2
      topic: t2
      executor: ramping-arrival-rate
      rate: 1/s
      stages:
        - { duration: 2s, target: 0/s }
        - { duration: 1s, target: 1/s }
      message_size: 49B
      keys: { distribution: uniform, cardinality: 498 }
      tombstones: 40%
      batch_records: 1
      config:
        acks: 0
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        retries: 3
        linger.ms: 0
        batch.size: 65536
        compression.type: zstd
        request.timeout.ms: 7000
        delivery.timeout.ms: 9000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
  consumers:
    - name: c1
      group: g1
      share: true
      release: 2%
      count: 2
      topic: [t2]
      config:
        share.acquire.mode: record_limit
        fetch.max.wait.ms: 50
        max.partition.fetch.bytes: 10000
        metadata.max.age.ms: 20000
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: c2
      group: g2
      count: 2
      topic: [t1]
      copy_to: t2
      start_at: 6s
      stalls:
        - { at: 10316ms, for: 8505ms }
      instance_ids: true
      config:
        group.protocol: consumer
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 1
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        max.poll.interval.ms: 15000
    - name: c3
      group: g3
      zone: b
      topic: [t2]
      stop_at: 5s
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 2000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: latest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
      sink: { flush_every: 2s, flush_records: 1000, flush_time: 10ms }

timeline:
  - { at: 6s, operator: scale, target: { clients: c1 }, count: 1 }
  - { at: 6s, for: 2795ms, fault: partition, between: [[broker-1, broker-4, broker-5], [broker-2, broker-6, controller-1]] }
  - { at: 6s, fault: clock, target: { random: 2 }, bump: "-29999ms" }
  - at: 13590ms
    for: 2s
    fault: link
    between: [[broker-1, broker-3], [broker-2, broker-5, broker-6, controller-2, controller-3]]
    latency: 49ms
    jitter: 360ms
    loss: 4%
    corrupt: 2%
  - { at: 15627ms, operator: reassign, to: { nodes: [broker-1, broker-5, broker-6, broker-3] }, partition: t1/4 }
  - { at: 15745ms, operator: reassign, to: { nodes: [broker-6, broker-1, broker-3, broker-5] }, partition: t1/4 }
  - { at: 15144ms, for: 500ms, fault: stress, target: { zone: a }, cpu: 99% }
  - { at: 13941ms, operator: reassign, to: { nodes: [broker-3, broker-6] }, partition: t2/3 }
  - { at: 15727ms, fault: reset_connections, target: { nodes: [broker-1, broker-4, broker-5] } }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 5 }
