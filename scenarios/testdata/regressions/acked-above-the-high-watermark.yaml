# Rule: Records above a high watermark that min.insync.replicas holds back are undecided, not lost.
name: acked-above-the-high-watermark
description: "With one of two replicas permanently down, the leader accepts acks=1 writes that no consumer can read."
seed: 4
duration: 7s
settle: 75s
cluster:
  behavior: windtunnel
  zones: [a, b]
  controllers:
    count: 1
  brokers:
    per_zone: 1
  network:
    same_zone:
      latency: 300us
      jitter: 1ms
    cross_zone:
      latency: 2ms
      jitter: 14ms
      bandwidth: 1Gbit
  disks:
    write_latency: 0ns
    sync_latency: 10ms
    flush: "every 20"
topics:
  t1:
    partitions: 1
    replication.factor: 2
    config:
      min.insync.replicas: 2
workload:
  producers:
    -
      name: p1
      zone: a
      topic: t1
      executor: ramping-arrival-rate
      rate: 153/s
      stages:
        -
          duration: 1s
          target: 94/s
        -
          duration: 3s
          target: 95/s
        -
          duration: 1s
          target: 53/s
      message_size: 32B
      keys:
        distribution: sequential
        cardinality: 2
      config:
        acks: 1
  consumers: []
timeline:
  -
    at: 3034ms
    fault: power_loss
    target: one
expect:
  loss: predicted
  minimums:
    acked: 0
    faults: 1
checks:
  porcupine: 100%
