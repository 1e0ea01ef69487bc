# Rule: A producer with acks=0 whose timestamps are rejected is stuck by its scenario.
name: rejected-without-a-response
description: "A random cluster under random load and random faults."
seed: 335539101
duration: 21s
settle: 75s

cluster:
  zones: [a, b, c]
  controllers: { nodes: [c, a, c, b, c] }
  brokers:
    count: 5
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 6000
      replica.lag.time.max.ms: 10000
      group.initial.rebalance.delay.ms: 0
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 13000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 2600
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.snapshot.update.records.per.snapshot: 50
      share.coordinator.state.topic.prune.interval.ms: 2000
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 7000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 1750
      controller.quorum.election.timeout.ms: 3000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 50
      replica.fetch.min.bytes: 2000
      unclean.leader.election.interval.ms: 5000
    liveness_probe: { kill_unless_serving_after: 23s }
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 2ms, p99: 96ms, bandwidth: 1Gbit }
    interface: 100Mbit
    idle_timeout: 17s
    dns_cache: 0ns
  disks: { write_latency: 1ms, flush: before_ack }

topics:
  t1:
    partitions: 2
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.ms: 10000
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      segment.index.bytes: 48
      compression.type: producer
      segment.bytes: 4194304

workload:
  producers:
    - name: p1
      count: 3
      zone: b
      topic: t1
      executor: shared-iterations
      records: 642
      message_size: 1kB
      batch_records: 7
      config:
        acks: all
        enable.idempotence: true
        retries: 2147483647
        linger.ms: 200
        batch.size: 0
        compression.type: none
        request.timeout.ms: 3000
        delivery.timeout.ms: 20000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        max.request.size: 30000
        metadata.max.age.ms: 2000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
    - name: p2
      topic: t1
      executor: constant-arrival-rate
      rate: 138/s
      message_size: 1kB
      keys: { distribution: hot, cardinality: 117 }
      start_at: 11s
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 8
        retries: 0
        linger.ms: 200
        batch.size: 0
        compression.type: none
        request.timeout.ms: 2000
        delivery.timeout.ms: 3000
        max.block.ms: 2000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        metadata.max.age.ms: 20000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - name: p3
      zone: c
      topic: t1
      executor: constant-arrival-rate
      rate: 152/s
      message_size: 100B
      keys: { distribution: zipf, cardinality: 147 }
      batch_records: 7
      config:
        acks: 0
        enable.idempotence: false
        max.in.flight.requests.per.connection: 5
        retries: 0
        linger.ms: 0
        batch.size: 0
        compression.type: none
        request.timeout.ms: 10000
        delivery.timeout.ms: 11000
        buffer.memory: 200000
        max.block.ms: 2000
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000
  consumers:
    - name: c1
      group: g1
      topic: [t1]
      processing_time: 100us
      pauses:
        - { at: 0ns, for: 4ms }
        - { at: 5ms, for: 1ms }
      racks: true
      config:
        session.timeout.ms: 9000
        heartbeat.interval.ms: 3000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        max.poll.interval.ms: 8000

timeline:
  - { at: 3002ms, for: 7859ms, fault: power_loss, target: minority }
  - { at: 3001ms, operator: restart, target: { random: 1 }, change_ip: true }
  - { at: 3021ms, fault: clock, target: all, bump: "-642h" }
  - { at: 3054ms, operator: move_leader, to: { node: broker-1 }, partition: t1/0 }
  - { at: 3553ms, for: 890ms, fault: kill, target: { leader_of: t1/0 } }
  - { at: 18s, operator: add_brokers, zones: [b] }
  - { at: 18782ms, operator: decommission, target: { node: broker-2 } }
  - { at: 3s, for: 16s, fault: hold_rpc, api: Produce, from: { clients: p2 }, to: brokers }

expect:
  safety: [all_read]
  loss: predicted
  after_heal:
    online_partitions: { reach: 100%, within: 70s }
    in_sync_replicas: { reach: 100%, within: 70s }
    stable_groups: { reach: 100%, within: 70s }
  minimums: { acked: 0, faults: 4 }
