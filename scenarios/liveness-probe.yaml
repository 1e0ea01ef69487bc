name: liveness-probe
description: "A trap: on a slow disk, log recovery outlasts the liveness probe, which kills the broker again and again until the disk is fast."
seed: 1
runs: 100
duration: 6m
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    # The cure is a probe that waits for the longest recovery, such as 2m.
    liveness_probe: { kill_unless_serving_after: 20s }

topics:
  events: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }

workload:
  producers:
    - { name: app, topic: events, executor: constant-arrival-rate, rate: 10/s, message_size: 1KiB }

timeline:
  - { at: 30s, fault: power_loss, target: { node: broker-1 }, restart_after: 1s }
  - { at: 30s, for: 3m, fault: disk, target: { node: broker-1 }, latency: 1500ms }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates]
  thresholds:
    broker_start_time: "max>=170s"
