# Rule: A controller reconnects to a voter that has stopped responding, instead of waiting for TCP's last
# retransmission.
name: quorum-at-old-addresses
description: "A random cluster under random load and random faults."
seed: 8455771
duration: 23s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers:
    nodes: [b, a, b]
  brokers:
    nodes: [b, b]
    config:
      offsets.topic.replication.factor: 2
      offsets.topic.num.partitions: 3
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 5000
      replica.lag.time.max.ms: 10000
      group.initial.rebalance.delay.ms: 0
      leader.imbalance.check.interval.seconds: 5
      replica.fetch.max.bytes: 262144
      log.cleaner.backoff.ms: 300
  network:
    same_zone:
      latency: 300us
      jitter: 2ms
    cross_zone:
      latency: 4ms
      p99: 6ms
      bandwidth: 1Gbit
    interface: 100Mbit
  disks:
    sync_latency: 0ns
topics:
  t1:
    partitions: 1
    replication.factor: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
      compression.type: producer
  t2:
    partitions: 4
    replication.factor: 1
    config:
      min.insync.replicas: 1
      index.interval.bytes: 64
      cleanup.policy: "compact,delete"
      min.cleanable.dirty.ratio: 0.01
      segment.ms: 4000
      delete.retention.ms: 1000
      max.compaction.lag.ms: 6000
      compression.type: lz4
      message.timestamp.type: LogAppendTime
workload:
  producers:
    -
      name: p1
      topic: t2
      executor: constant-vus
      vus: 2
      think_time: 21ms
      message_size: 100B
      keys:
        distribution: zipf
        cardinality: 3
      tombstones: 5%
      batch_records: 7
      start_at: 1s
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        retries: 2147483647
        linger.ms: 20
        batch.size: 500
        compression.type: none
        request.timeout.ms: 9000
        delivery.timeout.ms: 20000
        buffer.memory: 200000
        max.block.ms: 2000
    -
      name: p2
      count: 3
      topic: t1
      executor: ramping-arrival-rate
      rate: 12/s
      stages:
        -
          duration: 1s
          target: 160/s
        -
          duration: 1s
          target: 2/s
      message_size: 1kB
      keys:
        distribution: zipf
        cardinality: 20
      tombstones: 40%
      batch_records: 1
      config:
        acks: all
        enable.idempotence: true
        max.in.flight.requests.per.connection: 2
        batch.size: 65536
        compression.type: zstd
        request.timeout.ms: 4000
        delivery.timeout.ms: 19000
        buffer.memory: 200000
  consumers:
    -
      name: c1
      group: g1
      count: 3
      topic: [t1, t2]
      processing_time: 100us
      stop_at: 5s
      instance_ids: true
      config:
        session.timeout.ms: 8000
        heartbeat.interval.ms: 1333
        auto.offset.reset: earliest
        enable.auto.commit: true
        partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor
        max.poll.records: 200
        fetch.min.bytes: 1
        max.partition.fetch.bytes: 60000
        max.poll.interval.ms: 15000
timeline:
  -
    at: 3004ms
    fault: dns
    target: active_controller
    change_ip: true
  -
    at: 13327ms
    operator: add_brokers
    zones: [b]
  -
    at: 13339ms
    operator: decommission
    target:
      node: broker-1
  -
    at: 8207ms
    for: 13ms
    fault: stress
    target:
      nodes: [broker-1, controller-3]
    cpu: 63%
  -
    at: 3002ms
    for: 2ms
    fault: power_loss
    target: brokers
  -
    at: 3135ms
    for: 193ms
    fault: stress
    target:
      nodes: [broker-1, controller-1]
    cpu: 52%
  -
    at: 12232ms
    fault: dns
    target:
      zone: b
    change_ip: true
  -
    at: 19382ms
    for: 1055ms
    fault: link
    between: [[broker-1], [broker-2, controller-3]]
    latency: 9ms
    jitter: 92ms
    loss: 2%
    reorder: 1%
    bandwidth: 1Mbit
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
