# Rule: When the only disk with a log is lost, the log restarts at offset 0 and the checker resets its log start offset.
name: new-disk-below-the-log-start
description: "A disk is lost after retention had emptied a log, which begins at offset 0 again."
seed: 2577043
duration: 22s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers:
    nodes: [a, b, b]
  brokers:
    nodes: [a, a]
    config:
      offsets.topic.replication.factor: 2
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      broker.session.timeout.ms: 18000
      group.initial.rebalance.delay.ms: 0
      replica.fetch.max.bytes: 262144
      connections.max.idle.ms: 5000
      log.cleaner.backoff.ms: 300
      controller.quorum.election.timeout.ms: 300
      replica.fetch.response.max.bytes: 30000
      replica.fetch.backoff.ms: 100
      replica.socket.timeout.ms: 4000
      unclean.leader.election.interval.ms: 5000
  network:
    same_zone:
      latency: 300us
      jitter: 2ms
    cross_zone:
      latency: 15ms
      jitter: 8ms
      bandwidth: 20Mbit
    interface: 100Mbit
  disks:
    write_latency: 1ms
    sync_latency: 0ns
    flush: before_ack
topics:
  t1:
    partitions: 3
    replication.factor: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      segment.ms: 2000
      index.interval.bytes: 1024
      retention.ms: 8000
      file.delete.delay.ms: 1000
      retention.bytes: 20000
      preallocate: true
workload:
  producers:
    -
      name: p1
      topic: t1
      executor: shared-iterations
      records: 2
      message_size: 100B
      keys:
        distribution: zipf
        cardinality: 253
      tombstones: 5%
      batch_records: 7
      config:
        acks: all
        enable.idempotence: false
        max.in.flight.requests.per.connection: 8
        request.timeout.ms: 3000
        delivery.timeout.ms: 5000
        buffer.memory: 200000
        max.block.ms: 10000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        partitioner.adaptive.partitioning.enable: false
        max.request.size: 30000
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
  consumers:
    -
      name: c1
      group: g1
      count: 3
      topic: [t1]
      processing_time: 100us
      pauses:
        -
          at: 6ms
          for: 81ms
        -
          at: 1164ms
          for: 10ms
      instance_ids: true
      config:
        session.timeout.ms: 10000
        heartbeat.interval.ms: 2500
        auto.offset.reset: latest
        enable.auto.commit: false
        auto.commit.interval.ms: 500
        partition.assignment.strategy: "org.apache.kafka.clients.consumer.CooperativeStickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor"
        max.poll.records: 50
        fetch.min.bytes: 2000
        max.partition.fetch.bytes: 60000
        fetch.max.wait.ms: 2000
        metadata.max.age.ms: 20000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        max.poll.interval.ms: 15000
    -
      name: c2
      group: g2
      count: 3
      topic: [t1]
      start_at: 9s
      stop_at: 14s
      instance_ids: true
      config:
        session.timeout.ms: 15000
        heartbeat.interval.ms: 2500
        auto.offset.reset: earliest
        enable.auto.commit: true
        auto.commit.interval.ms: 2000
        partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor
        max.poll.records: 50
        max.partition.fetch.bytes: 60000
        fetch.max.bytes: 20000
        reconnect.backoff.max.ms: 50
        retry.backoff.ms: 10
        socket.connection.setup.timeout.ms: 1000
        metadata.recovery.rebootstrap.trigger.ms: 4000
        max.poll.interval.ms: 8000
timeline:
  -
    at: 3392ms
    fault: reset_connections
    target: one
  -
    at: 3002ms
    for: 8164ms
    fault: stress
    target: all
    cpu: 50%
  -
    at: 3525ms
    for: 3622ms
    fault: dns
    target:
      node: controller-1
    fail: true
  -
    at: 3248ms
    operator: rolling_restart
    gap: 954ms
  -
    at: 16527ms
    for: 2895ms
    fault: kill
    target:
      node: broker-2
  -
    at: 17974500us
    fault: disk
    target:
      node: broker-2
    lose: true
  -
    at: 3128ms
    for: 181ms
    fault: kill
    target:
      nodes: [broker-1, controller-1]
  -
    at: 3546ms
    operator: restart
    target:
      nodes: [broker-1, controller-1]
expect:
  loss: predicted
  after_heal:
    online_partitions:
      reach: 100%
      within: 70s
    in_sync_replicas:
      reach: 100%
      within: 70s
  minimums:
    acked: 0
    faults: 6
checks:
  porcupine: 100%
