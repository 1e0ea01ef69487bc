# Kafka leaves syncing to the operating system, so acks=all only protects against machines that fail one at a time. Here
# they fail together. The simulator predicts which records are lost, and the observed loss must match.
name: correlated-power-loss
description: All brokers lose power at once, and with it everything that was not yet on disk.
seed: 1
runs: 100
duration: 150s
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 2
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us, bandwidth: 5Gbit }
  disks: { write_latency: 200us }

topics:
  orders:
    partitions: 12
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: checkout
      count: 3
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 200/s
      message_size: 512B
      keys: { distribution: zipf, cardinality: 10000 }
      config: { acks: all, enable.idempotence: true, request.timeout.ms: 5000 }
  consumers:
    - name: billing
      group: billing
      count: 3
      topic: orders
      processing_time: 200us
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 40s, restart_after: 10s, fault: power_loss, target: brokers }

expect:
  safety: [no_reorder]
  loss: some
  after_heal:
    in_sync_replicas: { reach: 100%, within: 90s }
    online_partitions: { reach: 100%, within: 60s }
  minimums: { acked: 15000 }
