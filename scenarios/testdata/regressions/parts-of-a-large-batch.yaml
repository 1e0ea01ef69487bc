# Rule: The parts of a split batch get ids that keep their place in the send order.
name: parts-of-a-large-batch
description: "The broker finds batches too large; their parts go before the batches that wait behind them."
seed: 44
duration: 67s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers:
    nodes: [c, a, c]
  brokers:
    per_zone: 3
    config:
      offsets.topic.replication.factor: 3
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      replica.fetch.max.bytes: 262144
      replica.high.watermark.checkpoint.interval.ms: 1000
      metadata.log.max.record.bytes.between.snapshots: 2048
      controlled.shutdown.enable: false
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
  network:
    same_zone:
      latency: 300us
      jitter: 2ms
    cross_zone:
      latency: 4ms
    links:
      -
        between: [b, c]
        link:
          latency: 58ms
  disks:
    sync_latency: 10ms
    flush: "every 1"
topics:
  t1:
    partitions: 2
    replication.factor: 2
    config:
      min.insync.replicas: 1
      segment.ms: 2000
      segment.bytes: 1048576
      max.message.bytes: 20000
workload:
  producers:
    -
      name: p1
      topic: t1
      executor: shared-iterations
      records: 949
      message_size: 1kB
      config:
        acks: 1
        enable.idempotence: false
        max.in.flight.requests.per.connection: 1
        retries: 2147483647
        linger.ms: 200
        batch.size: 65536
        request.timeout.ms: 3000
        delivery.timeout.ms: 4000
        max.block.ms: 10000
        partitioner.adaptive.partitioning.enable: false
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        reconnect.backoff.max.ms: 50
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    -
      name: c1
      group: g1
      count: 3
      topic: [t1]
      stalls:
        -
          at: 1ms
          for: 6460ms
        -
          at: 6776ms
          for: 1ms
      instance_ids: true
      config:
        session.timeout.ms: 6000
        heartbeat.interval.ms: 1000
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 500
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RoundRobinAssignor
        max.poll.records: 50
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 10000
        metadata.max.age.ms: 20000
        max.poll.interval.ms: 15000
timeline:
  -
    at: 3s
    fault: reset_connections
    target:
      leader_of: t1/1
expect:
  safety: [all_read]
  loss: predicted
  after_heal:
    online_partitions:
      reach: 100%
      within: 70s
    in_sync_replicas:
      reach: 100%
      within: 70s
    stable_groups:
      reach: 100%
      within: 70s
  minimums:
    acked: 0
    faults: 1
