# Rule: A follower's pending write is cleared even if it completes while the replica leads.
name: fetcher-waits-for-a-leaders-write
description: "A rolling restart moves leaderships while their logs are being written."
seed: 1
duration: 5s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers:
    nodes: [a, b, a, c, b]
  brokers:
    per_zone: 1
    config:
      log.initial.task.delay.ms: 1000
      leader.imbalance.check.interval.seconds: 5
  network:
    same_zone:
      latency: 300us
    cross_zone:
      latency: 17ms
      jitter: 1ms
      bandwidth: 1Gbit
  disks:
    sync_latency: 10ms
    flush: "every 20"
topics:
  t1:
    partitions: 8
    replication.factor: 2
    config:
      min.insync.replicas: 2
      segment.ms: 2000
workload:
  producers:
    -
      name: p1
      topic: t1
      executor: constant-arrival-rate
      rate: 56/s
      message_size: 32B
      config:
        linger.ms: 200
        partitioner.class: org.apache.kafka.clients.producer.RoundRobinPartitioner
  consumers:
    -
      name: c1
      group: g1
      topic: [t1]
      instance_ids: true
    -
      name: c2
      group: g2
      count: 2
      topic: [t1]
      processing_time: 100us
      start_at: 2s
      instance_ids: true
      config:
        enable.auto.commit: false
timeline:
  -
    at: 1511ms
    for: 2060ms
    fault: link
    between: [[broker-1, controller-2, controller-3], [broker-2, broker-3, controller-1, controller-5]]
    latency: 85ms
    jitter: 195ms
    reorder: 0.75%
  -
    at: 3s
    operator: rolling_restart
    gap: 125ms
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
    faults: 1
checks:
  porcupine: 100%
