# Rule: A short run without faults is judged again with a longer load.
name: transactions-fail-without-a-fault
description: "A random cluster under random load and random faults."
seed: 5598504
duration: 40s
settle: 75s

cluster:
  zones: [a, b, c]
  controllers: { nodes: [c, a, c, b, a] }
  brokers:
    nodes: [b, c, b, c, b, c, c, a]
    config:
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 3
      windtunnel.bootstrap.features: "transaction.version=2"
      offsets.topic.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      group.initial.rebalance.delay.ms: 0
      metadata.log.max.record.bytes.between.snapshots: 2048
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      max.incremental.fetch.session.cache.slots: 0
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 13000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 4333
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.state.topic.prune.interval.ms: 2000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 8000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 2666
      controller.quorum.election.timeout.ms: 300
      controller.quorum.fetch.timeout.ms: 1000
      broker.heartbeat.interval.ms: 500
      replica.fetch.wait.max.ms: 50
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      replica.socket.timeout.ms: 4000
      log.flush.offset.checkpoint.interval.ms: 1000
      log.flush.start.offset.checkpoint.interval.ms: 1000
      unclean.leader.election.interval.ms: 5000
  network:
    same_zone: { latency: 300us }
    cross_zone: { latency: 28ms, jitter: 12ms }
    interface: 100Mbit
    dns_cache: 0ns
  disks: { sync_latency: 10ms, flush: before_ack }

topics:
  t1:
    partitions: 8
    replication.factor: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
      segment.ms: 10000
      index.interval.bytes: 1024
      message.timestamp.type: LogAppendTime
      segment.bytes: 4194304

workload:
  producers:
    - name: p1
      count: 2
      topic: t1
      executor: ramping-arrival-rate
      rate: 28/s
      stages:
        - { duration: 1s, target: 5/s }
        - { duration: 8s, target: 188/s }
      message_size: 100B
      transaction: { every: 1149ms, abort: 30% }
      config:
        acks: all
        enable.idempotence: true
        retries: 3
        compression.type: lz4
        request.timeout.ms: 4000
        delivery.timeout.ms: 6000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        max.request.size: 30000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        transaction.timeout.ms: 3000
  consumers:
    - name: c1
      group: g1
      count: 2
      topic: [t1]
      pauses:
        - { at: 16ms, for: 4ms }
      instance_ids: true
      racks: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1500
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        auto.offset.reset: latest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        isolation.level: read_committed
        max.poll.records: 50
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 10000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        max.poll.interval.ms: 15000

expect:
  loss: predicted
  minimums: { acked: 0 }

checks:
  porcupine: 100%
