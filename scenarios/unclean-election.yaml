# Two brokers are down and fall behind, and the last in-sync replica dies before they return. Choosing availability
# means accepting this loss.
name: unclean-election
description: "A trap: with unclean elections enabled, a replica that missed records becomes leader, and those records are lost."
seed: 1
runs: 100
duration: 4m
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
    partitions: 3
    replication.factor: 3
    config: { min.insync.replicas: 1, unclean.leader.election.enable: true }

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
  - { at: 30s, for: 45s, fault: kill, target: { nodes: [broker-2, broker-3] } }
  - { at: 70s, restart_after: 90s, fault: kill, target: { node: broker-1 } }

expect:
  safety: [single_owner]
  loss: some
  after_heal:
    in_sync_replicas: { reach: 100%, within: 2m }
    online_partitions: { reach: 100%, within: 60s }
  minimums: { acked: 8000, elections: 1 }
