# Rule: A batch that the leader takes for a repeat, because its epoch was issued twice, is lost.
name: unaccounted-after-a-reused-epoch
description: "A random cluster under random load and random faults."
seed: 4
duration: 23s
settle: 75s

cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { nodes: [a, a, a, a, a] }
  brokers:
    per_zone: 1
    config:
      offsets.topic.replication.factor: 1
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      group.initial.rebalance.delay.ms: 0
      replica.fetch.max.bytes: 262144
      controlled.shutdown.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 2
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 15000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 3750
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 1
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 1
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 8000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 2000
      controller.quorum.election.timeout.ms: 3000
      replica.fetch.response.max.bytes: 30000
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 1ms, jitter: 1ms, bandwidth: 1Gbit }
    interface: 100Mbit
    dns_cache: 5s
  disks: { write_latency: 0ns }

topics:
  t1:
    partitions: 1
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.index.bytes: 400
      flush.messages: 50
      flush.ms: 500
      message.timestamp.type: LogAppendTime
      max.message.bytes: 20000
  t2:
    partitions: 1
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.ms: 2000
      index.interval.bytes: 64
      segment.index.bytes: 400
      flush.ms: 500
      compression.type: producer
      message.timestamp.type: LogAppendTime
      preallocate: true
      max.message.bytes: 20000

workload:
  producers:
    - name: p1
      count: 2
      topic: t2
      executor: constant-arrival-rate
      rate: 56/s
      message_size: 1kB
      batch_records: 1
      transaction: { every: 215ms, abort: 30% }
      config:
        acks: all
        enable.idempotence: true
        retries: 2147483647
        linger.ms: 0
        batch.size: 0
        compression.type: zstd
        request.timeout.ms: 8000
        delivery.timeout.ms: 33000
        max.block.ms: 2000
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 20000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
        transaction.timeout.ms: 3000
    - name: p2
      count: 2
      topic: t1
      executor: constant-vus
      vus: 2
      think_time: 143ms
      message_size: 100B
      keys: { distribution: zipf, cardinality: 170 }
      tombstones: 40%
      batch_records: 1
      start_at: 6s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        retries: 2147483647
        batch.size: 500
        compression.type: snappy
        request.timeout.ms: 3000
        delivery.timeout.ms: 4000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
    - name: p3
      count: 2
      topic: t2
      executor: shared-iterations
      records: 168
      message_size: 100B
      keys: { distribution: sequential, cardinality: 899 }
      tombstones: 40%
      transaction: { every: 457ms }
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 5
        retries: 2147483647
        linger.ms: 200
        batch.size: 65536
        compression.type: none
        request.timeout.ms: 7000
        delivery.timeout.ms: 15000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        transaction.timeout.ms: 3000
  consumers:
    - name: c1
      group: g1
      count: 2
      topic: [t1, t2]
      config:
        session.timeout.ms: 9000
        heartbeat.interval.ms: 1500
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.StickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: earliest
        enable.auto.commit: false
        max.poll.records: 50
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 20000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
    - name: c2
      group: g2
      count: 3
      topic: [t1, t2]
      start_at: 9s
      pauses:
        - { at: 9179ms, for: 21ms }
        - { at: 11188ms, for: 6326ms }
      instance_ids: true
      config:
        group.protocol: consumer
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        max.poll.records: 50
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        max.poll.interval.ms: 15000
    - name: c3
      group: g3
      count: 2
      zone: a
      topic: [t1]
      copy_to: t2
      processing_time: 100us
      stalls:
        - { at: 4ms, for: 4ms }
      instance_ids: true
      racks: true
      config:
        group.protocol: consumer
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        max.poll.records: 200
        fetch.min.bytes: 1
        fetch.max.bytes: 20000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 15000

timeline:
  - { at: 3002ms, operator: restart, target: { node: controller-1 }, down_for: 107ms }
  - { at: 5043ms, for: 121ms, fault: kill, target: one }
  - { at: 3001ms, for: 6ms, fault: power_loss, target: { random: 1 } }
  - { at: 3034ms, for: 3ms, fault: stress, target: one, cpu: 55% }

expect:
  safety: [all_read]
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
    stable_groups: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 3 }
