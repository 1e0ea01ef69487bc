# Each controller is cut off in turn. An election is needed only when that controller is the leader.
name: raft-no-prevote
description: A controller that returns from isolation unseats a healthy leader.
seed: 1
runs: 10
duration: 60s
settle: 30s
known_bugs: [raft-no-prevote]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2 }
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us }

topics:
  orders:
    partitions: 6
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: writer
      count: 3
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 200B
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - name: reader
      group: readers
      count: 2
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 10s, for: 5s, fault: partition, between: [[controller-1], [controller-2, controller-3]] }
  - { at: 20s, for: 5s, fault: partition, between: [[controller-2], [controller-1, controller-3]] }
  - { at: 30s, for: 5s, fault: partition, between: [[controller-3], [controller-1, controller-2]] }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  thresholds:
    controller_elections: { count: "<=2" }
