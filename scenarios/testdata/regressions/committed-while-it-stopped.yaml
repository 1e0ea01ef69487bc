# Rule: A clean shutdown checkpoints the high watermark again if followers have advanced it during the shutdown.
name: committed-while-it-stopped
description: "A random cluster under random load and random faults."
seed: 35
duration: 44s
settle: 75s

cluster:
  behavior: windtunnel # Apache Kafka closes its connections first
  zones: [a, b, c, d, e]
  controllers: { nodes: [a, d, b] }
  brokers:
    nodes: [a, c, c]
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 10000
      group.initial.rebalance.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 20
      replica.high.watermark.checkpoint.interval.ms: 1000
      controlled.shutdown.enable: false
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 15000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 3000
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 3
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 15000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 3750
      controller.quorum.election.timeout.ms: 300
      controller.quorum.fetch.timeout.ms: 5000
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      log.flush.offset.checkpoint.interval.ms: 1000
      producer.id.expiration.ms: 20000
      producer.id.expiration.check.interval.ms: 3000
      windtunnel.kafka.release: 3.6
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 30ms, jitter: 20ms, bandwidth: 20Mbit }
    interface: 100Mbit
  disks: { sync_latency: 10ms, flush: "every 1" }

topics:
  t1:
    partitions: 6
    replication.factor: 3
    config:
      min.insync.replicas: 3
      unclean.leader.election.enable: false
      segment.ms: 2000
      index.interval.bytes: 1024
      segment.index.bytes: 400
      compression.type: lz4
      message.timestamp.type: LogAppendTime
      segment.bytes: 4194304
      max.message.bytes: 20000

quotas:
  - { client: admin, controller_mutation_rate: 20 }

workload:
  producers:
    - name: p1
      topic: t1
      executor: shared-iterations
      records: 516
      message_size: 32B
      config:
        acks: 0
        enable.idempotence: false
        max.in.flight.requests.per.connection: 5
        linger.ms: 200
        compression.type: none
        request.timeout.ms: 9000
        delivery.timeout.ms: 16000
        buffer.memory: 200000
        max.block.ms: 10000
        max.request.size: 30000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
    - name: p2
      count: 3
      zone: e
      topic: t1
      executor: ramping-arrival-rate
      rate: 200/s
      stages:
        - { duration: 11s, target: 12/s }
        - { duration: 3s, target: 170/s }
      message_size: 32B
      batch_records: 7
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 5
        retries: 2147483647
        compression.type: none
        request.timeout.ms: 8000
        delivery.timeout.ms: 38000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 20000

timeline:
  - { at: 4200ms, fault: clock, target: { random: 1 }, bump: 1651968s }
  - { at: 3s, for: 11ms, fault: partition, shape: majority }
  - at: 7738ms
    for: 3ms
    fault: link
    between: [[a, e], [b, d]]
    latency: 2ms
    jitter: 56ms
    loss: 4%
    reorder: 3%
    corrupt: 3%
    bandwidth: 100kbit
  - { at: 3002ms, for: 7ms, fault: stress, target: brokers, cpu: 99% }
  - { at: 3005ms, fault: reset_connections, target: { follower_of: t1/1 } }
  - { at: 3077ms, operator: alter_quota, quota: { client: admin } }
  - { at: 3934ms, operator: upgrade, gap: 981ms, software: 4.4 }
  - { at: 4535ms, operator: upgrade, release_version: 4.4 }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 5 }

checks:
  porcupine: 100%
