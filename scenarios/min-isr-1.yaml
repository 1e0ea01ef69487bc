# Both followers of orders/0 are paused until they leave the ISR. The leader acknowledges alone, then loses power and
# its unsynced records.
name: min-isr-1
description: "A trap: acks=all waits for the whole ISR, and with min.insync.replicas=1 that can be the leader alone."
seed: 1
runs: 100
duration: 180s
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us, bandwidth: 5Gbit }
  disks: { write_latency: 200us }

topics:
  orders:
    partitions: 12 # a power loss takes a random part of each file, and nothing of some
    replication.factor: 3
    config: { min.insync.replicas: 1 }

workload:
  producers:
    - name: checkout
      count: 3
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 150/s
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
  - { at: 30s, for: 40s, fault: pause, target: { nodes: [broker-2, broker-3] } }
  - { at: 65s, restart_after: 20s, fault: power_loss, target: { node: broker-1 } }

expect:
  safety: [no_reorder]
  loss: some
  after_heal:
    in_sync_replicas: { reach: 100%, within: 90s }
    online_partitions: { reach: 100%, within: 60s }
  minimums: { acked: 8000 }
