name: tail-of-an-older-epoch
description: "An unclean election brings back a record of an older epoch, and the consumer resumes behind it."
seed: 0
duration: 65s
settle: 75s

cluster:
  zones: [a]
  controllers: { nodes: [a, a, a] }
  brokers:
    nodes: [a, a, a, a, a]
    config:
      offsets.topic.num.partitions: 1
      broker.session.timeout.ms: 18000
      windtunnel.kafka.release: 4.2
    open_files: 5000
  network:
    same_zone: { latency: 300us, jitter: 2ms }
    cross_zone: { latency: 26ms, jitter: 16ms, bandwidth: 1Gbit }
    interface: 100Mbit
    idle_timeout: 16s
    dns_cache: 5s
  disks: { write_latency: 1ms, queue_depth: 1 }

topics:
  t1:
    partitions: 1
    replication.factor: 2
    config: { unclean.leader.election.enable: true }

workload:
  producers:
    - name: p3
      zone: a
      topic: t1
      executor: constant-arrival-rate
      rate: 18/s
      message_size: 32B
      keys: { distribution: uniform, cardinality: 642 }
      batch_records: 1
      start_at: 5s
    - name: leaker
      topic: t1
      executor: constant-arrival-rate
      rate: 1/s
      message_size: 32B
      keys: { distribution: uniform }
      start_at: 53097ms
      for: 10001ms
      new_clients: { rate: 1250/s, leak: true, connections: 10 }
  consumers:
    - { name: c1, group: g1, topic: [t1], config: { auto.offset.reset: earliest } }

timeline:
  - { at: 63097ms, for: 200ms, fault: kill, target: { clients: leaker } }
  - { at: 1s, operator: upgrade, down_for: 1s, wait_for: ready, gap: 3ms, software: 4.4 }

expect:
  safety: [all_read]
  loss: predicted
  minimums: { acked: 0, faults: 1 }

checks:
  porcupine: 100%
