# Rule: The invariants remember what a replica held after a reassignment removes it, because its acknowledgement can
# still be in flight.
name: acknowledged-by-one-who-left
description: "The leader that acknowledged records alone had given up its replica when the acknowledgement came."
seed: 3439
duration: 27s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c, d, e]
  controllers:
    count: 5
  brokers:
    nodes: [e, d, a, b]
    config:
      log.initial.task.delay.ms: 1000
      broker.session.timeout.ms: 18000
      log.cleaner.backoff.ms: 300
      controller.quorum.election.timeout.ms: 300
      replica.fetch.wait.max.ms: 2000
      replica.fetch.backoff.ms: 100
  network:
    same_zone:
      latency: 300us
      jitter: 1ms
    cross_zone:
      latency: 7ms
      jitter: 3ms
      bandwidth: 20Mbit
    interface: 100Mbit
  disks:
    write_latency: 0ns
    sync_latency: 10ms
topics:
  t1:
    partitions: 5
    replication.factor: 2
    config:
      segment.ms: 2000
      cleanup.policy: compact
  t2:
    partitions: 7
    replication.factor: 2
    config:
      max.message.bytes: 20000
workload:
  producers:
    -
      name: p1
      count: 3
      topic: t1
      executor: constant-arrival-rate
      rate: 57/s
      message_size: 100B
      keys:
        distribution: sequential
        cardinality: 142
      tombstones: 40%
      start_at: 4s
      config:
        acks: 1
        batch.size: 0
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
        retry.backoff.ms: 10
    -
      name: p2
      topic: t2
      executor: ramping-arrival-rate
      rate: 2/s
      stages:
        -
          duration: 6s
          target: 1/s
      message_size: 100B
      keys:
        distribution: uniform
        cardinality: 271
      batch_records: 1
      config:
        acks: 0
        request.timeout.ms: 4000
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
        metadata.max.age.ms: 2000
        connections.max.idle.ms: 3000
timeline:
  -
    at: 3715ms
    for: 20ms
    fault: pause
    target:
      random: 2
  -
    at: 3003ms
    for: 7ms
    fault: kill
    target:
      follower_of: t1/2
  -
    at: 3207ms
    operator: restart
    target:
      follower_of: t1/2
  -
    at: 3s
    for: 252ms
    fault: pause
    target:
      zone: d
  -
    at: 3020ms
    operator: add_brokers
    zones: [c]
  -
    at: 3035ms
    operator: decommission
    target:
      node: broker-2
  -
    at: 3255ms
    for: 43ms
    fault: kill
    target:
      nodes: [broker-1, broker-4]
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
    faults: 0
checks:
  porcupine: 100%
