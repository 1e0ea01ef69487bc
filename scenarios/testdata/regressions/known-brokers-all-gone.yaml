# Rule: A consumer that restarts after all its bootstrap servers were decommissioned cannot find the cluster, which is
# no liveness failure.
name: known-brokers-all-gone
description: "A random cluster under random load and random faults."
seed: 104295
duration: 20s
settle: 75s

cluster:
  zones: [a]
  controllers: { count: 5 }
  brokers:
    nodes: [a]
    config:
      offsets.topic.replication.factor: 1
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      windtunnel.bootstrap.features: "transaction.version=1"
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.lag.time.max.ms: 4000
      group.initial.rebalance.delay.ms: 1000
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      controlled.shutdown.enable: false
      max.incremental.fetch.session.cache.slots: 0
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      group.consumer.min.session.timeout.ms: 6000
      group.consumer.session.timeout.ms: 13000
      group.consumer.min.heartbeat.interval.ms: 1000
      group.consumer.heartbeat.interval.ms: 4333
      group.consumer.assignment.interval.ms: 0
      share.coordinator.state.topic.replication.factor: 1
      share.coordinator.state.topic.min.isr: 1
      share.coordinator.state.topic.num.partitions: 3
      share.coordinator.state.topic.prune.interval.ms: 2000
      share.coordinator.cold.partition.snapshot.interval.ms: 5000
      group.share.min.session.timeout.ms: 6000
      group.share.session.timeout.ms: 6000
      group.share.min.heartbeat.interval.ms: 1000
      group.share.heartbeat.interval.ms: 1200
      replica.fetch.wait.max.ms: 2000
      replica.socket.timeout.ms: 4000
      request.timeout.ms: 4000
      log.flush.start.offset.checkpoint.interval.ms: 1000
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 3ms, p99: 5ms }
    dns_cache: 0ns
  disks: { write_latency: 0ns }

topics:
  t1:
    partitions: 7
    replication.factor: 1
    config:
      min.insync.replicas: 1
      segment.jitter.ms: 1500
      segment.index.bytes: 400
      flush.ms: 500
      compression.type: zstd
      message.timestamp.type: LogAppendTime
      segment.bytes: 1048576
      max.message.bytes: 20000
  t2:
    partitions: 8
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      segment.ms: 10000
      segment.jitter.ms: 1500
      index.interval.bytes: 64
      segment.index.bytes: 48
      flush.messages: 50
      flush.ms: 500
      compression.type: producer
      preallocate: true
      max.message.bytes: 20000
  doomed: { partitions: 1, replication.factor: 1 }
  doomed-copies: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - name: p1
      count: 3
      topic: t1
      executor: constant-arrival-rate
      rate: 189/s
      message_size: 32B
      keys: { distribution: zipf, cardinality: 4 }
      tombstones: 40%
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 1
        linger.ms: 0
        batch.size: 65536
        compression.type: none
        request.timeout.ms: 5000
        delivery.timeout.ms: 11000
        buffer.memory: 200000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.ignore.keys: true
        max.request.size: 30000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        metadata.recovery.rebootstrap.trigger.ms: 4000
    - { name: doomed, topic: doomed, executor: constant-arrival-rate, rate: 10/s, message_size: 32B }
  consumers:
    - name: c1
      group: g1
      count: 2
      topic: [t1]
      processing_time: 100us
      stop_at: 2s
      racks: true
      config:
        session.timeout.ms: 10000
        heartbeat.interval.ms: 3333
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.StickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        auto.offset.reset: earliest
        enable.auto.commit: false
        auto.commit.interval.ms: 2000
        max.poll.records: 200
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        fetch.max.wait.ms: 50
        metadata.max.age.ms: 2000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
    - name: doomed-reader
      group: doomed
      topic: [doomed]
      copy_to: doomed-copies
      processing_time: 400ms
      start_at: 8s
      config:
        auto.offset.reset: earliest
        enable.auto.commit: false
        transaction.timeout.ms: 1000

timeline:
  - { at: 4713ms, for: 878ms, fault: hold_rpc, api: Fetch, from: { zone: a }, to: { node: broker-1 } }
  - { at: 16459ms, operator: delete_records, partition: t1/1, offset: 238 }
  - { at: 3842ms, operator: add_brokers, zones: [a] }
  - { at: 3845ms, operator: decommission, target: { node: broker-1 } }
  - { at: 3050ms, operator: recreate_topic, gap: 5s, topic: t2, partitions: 10 }

expect:
  loss: predicted
  minimums: { acked: 0, faults: 1 }
