# Rule: The loss prediction cannot assume that a leader holds records below its log start offset.
name: lost-below-a-later-log-start
description: "A random cluster under random load and random faults."
seed: 310944
duration: 32s
settle: 75s

cluster:
  zones: [a, b, c]
  controllers: { nodes: [a, a, a] }
  brokers:
    per_zone: 3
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
      replica.lag.time.max.ms: 4000
      replica.fetch.max.bytes: 262144
      metadata.log.max.record.bytes.between.snapshots: 2048
      max.incremental.fetch.session.cache.slots: 0
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 7000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 1400
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 1
      share.coordinator.snapshot.update.records.per.snapshot: 3
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 15000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 3750
      controller.quorum.election.timeout.ms: 300
      controller.quorum.fetch.timeout.ms: 1000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 2000
      replica.fetch.backoff.ms: 100
      log.flush.start.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
      producer.id.expiration.ms: 20000
      producer.id.expiration.check.interval.ms: 3000
      windtunnel.kafka.release: 4.0
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 4ms, p99: 42ms, bandwidth: 20Mbit }
    links:
      - { between: [b, b], link: { latency: 59ms } }
    dns_cache: 0ns
  disks: { write_latency: 1ms, sync_latency: 10ms, flush: "every 20" }

topics:
  t1:
    partitions: 2
    replication.factor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.ms: 2000
      index.interval.bytes: 64
      compression.type: producer
      message.timestamp.type: LogAppendTime
      preallocate: true
      segment.bytes: 1048576
      max.message.bytes: 20000
  t2:
    partitions: 7
    replication.factor: 4
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      index.interval.bytes: 64
      segment.index.bytes: 400
      retention.ms: 8000
      file.delete.delay.ms: 1000
      retention.bytes: 20000
      segment.bytes: 1048576

quotas:
  - { client: "<default>", producer_byte_rate: 100kB, consumer_byte_rate: 100kB }

workload:
  producers:
    - name: p1
      count: 2
      topic: t2
      executor: constant-vus
      vus: 2
      think_time: 200ms
      message_size: 32B
      start_at: 1s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 2147483647
        batch.size: 65536
        request.timeout.ms: 2000
        delivery.timeout.ms: 6000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        max.request.size: 30000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        metadata.max.age.ms: 10000
    - name: p2
      count: 2
      zone: c
      topic: t1
      executor: constant-arrival-rate
      rate: 198/s
      message_size: 1kB
      batch_records: 1
      start_at: 13s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        retries: 3
        batch.size: 500
        request.timeout.ms: 4000
        delivery.timeout.ms: 15000
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000

timeline:
  - { at: 3444ms, for: 257ms, fault: power_loss, target: { random: 7 } }
  - { at: 3001ms, fault: reset_connections, target: { nodes: [broker-1, broker-4, controller-3] } }
  - { at: 3282ms, operator: add_partitions, topic: t1, partitions: 3 }
  - { at: 3247ms, for: 59ms, fault: pause, target: all }
  - { at: 3s, for: 1ms, fault: kill, target: { node: broker-8 } }
  - { at: 3347ms, operator: restart, target: { node: broker-8 } }
  - { at: 3098ms, operator: alter_quota, quota: { client: "<default>" } }
  - { at: 3008ms, operator: upgrade, gap: 25ms, software: 4.4 }
  - { at: 4967ms, operator: upgrade, release_version: 4.4 }
  - { at: 4980ms, operator: downgrade, features: { transaction.version: 0 } }

expect:
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 4 }

checks:
  porcupine: 100%
