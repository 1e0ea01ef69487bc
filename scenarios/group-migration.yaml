# A group migrates from the classic protocol to KIP-848 and back without downtime. Its members are replaced one at a
# time. It becomes a consumer group when the first new member joins, and a classic group again when the last one leaves.
# Its coordinator dies while it has members of both kinds.
name: group-migration
description: A group's members change from the classic protocol to KIP-848 and back one by one, and its coordinator dies meanwhile.
seed: 1
runs: 100
duration: 150s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2, offsets.topic.num.partitions: 1 }

topics:
  orders:
    partitions: 12
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: shop
      count: 3
      topic: orders
      executor: constant-arrival-rate
      rate: 120/s
      config: { acks: all }
  consumers:
    - name: old-a
      group: billing
      count: 2
      topic: orders
      pauses: [{ at: 20s, for: 80s }]
      config: { auto.offset.reset: earliest }
    - name: old-b
      group: billing
      count: 2
      topic: orders
      pauses: [{ at: 50s, for: 60s }]
      config: { auto.offset.reset: earliest, partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor }
    - name: new-a
      group: billing
      count: 2
      topic: orders
      pauses: [{ at: 0s, for: 15s }, { at: 105s, for: 44s }]
      config: { auto.offset.reset: earliest, group.protocol: consumer }
    - name: new-b
      group: billing
      count: 2
      topic: orders
      pauses: [{ at: 0s, for: 40s }, { at: 115s, for: 34s }]
      config: { auto.offset.reset: earliest, group.protocol: consumer }

timeline:
  - { at: 30s, for: 10s, fault: kill, target: { coordinator_of: billing } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind, single_owner, all_read]
  thresholds:
    produce_errors: "==0"
    fetch_unavailability: { per_partition: "max<15s" }
