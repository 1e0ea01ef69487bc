name: reassign-under-load
description: Partitions are moved, reordered and given more replicas under load; one move is cancelled, and a source and a target are killed midway.
seed: 12
runs: 100
duration: 4m
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 2 }

topics:
  orders:
    partitions: 6
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: shop
      count: 3
      spread: zones
      topic: orders
      executor: constant-arrival-rate
      rate: 600/s
      message_size: 200B
      config: { acks: all }
  consumers:
    - { name: billing, group: billing, count: 3, topic: orders, config: { auto.offset.reset: earliest } }

timeline:
  # Two replicas in one zone: the initial placement never does that, so this is a move for every seed.
  - { at: 30s, operator: reassign, partition: orders/0, to: { nodes: [broker-1, broker-3, broker-4] } }
  - { at: 30s, operator: reassign, partition: orders/1, to: { nodes: [broker-2, broker-5, broker-6] } }
  # A replica of every second partition dies in the middle of the next moves.
  - { at: 60s, operator: reassign, partition: orders/0, to: { nodes: [broker-2, broker-4, broker-6] } }
  - { at: 60s, operator: reassign, partition: orders/1, to: { nodes: [broker-1, broker-3, broker-5] } }
  - { at: 60100ms, for: 40s, fault: kill, target: { node: broker-2 } }
  - { at: 60200ms, for: 30s, fault: kill, target: { node: broker-3 } }
  # Four replicas, then two; the leader moves and moves back.
  - { at: 130s, operator: reassign, partition: orders/2, to: { nodes: [broker-1, broker-4, broker-5, broker-6] } }
  - { at: 140s, operator: reassign, partition: orders/2, to: { nodes: [broker-5, broker-1] } }
  - { at: 150s, operator: move_leader, partition: orders/2, to: { follower_of: orders/2 } }
  # A move that cannot finish is cancelled.
  - { at: 170s, for: 40s, fault: kill, target: { node: broker-4 } }
  - { at: 180s, operator: reassign, partition: orders/2, to: { nodes: [broker-4, broker-1, broker-2] } }
  - { at: 190s, operator: reassign, partition: orders/2 }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind]
  after_heal:
    in_sync_replicas: { reach: 100%, within: 2m }
    consumer_lag: { reach: baseline, within: 1m }
