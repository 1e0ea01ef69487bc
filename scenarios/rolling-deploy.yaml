# What rebalances cost under each rebalance protocol. The twelve consumers of each group are replaced in three waves of
# five seconds each. Then the groups' coordinator dies. Then the first wave hangs for longer than max.poll.interval.ms.
# eager: every join or leave makes all members revoke all partitions.
# cooperative: members keep reading the partitions that they keep; a partition that moves waits for a second round.
# static: nothing moves within session.timeout.ms, so the partitions of a wave stall.
# consumer: the coordinator assigns partitions (KIP-848); one that moves waits for at most two heartbeats.
name: rolling-deploy
description: Four groups, each with a different rebalance protocol, are redeployed in waves, lose their coordinator and hang.
seed: 1
runs: 100
duration: 150s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config:
      min.insync.replicas: 2
      offsets.topic.num.partitions: 1   # one coordinator for all groups
      # If the coordinator moves back just as the hung members leave, its successor waits for them for
      # max.poll.interval.ms. That adds 7 s in a few seeds, and says nothing about the protocols.
      auto.leader.rebalance.enable: false

topics:
  orders:
    partitions: 24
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
    - name: eager-a
      group: eager
      count: 4
      topic: orders
      processing_time: 2ms
      pauses: [{ at: 15s, for: 5s }]
      stalls: [{ at: 115s, for: 15s }]
      config: { auto.offset.reset: earliest, max.poll.interval.ms: 10000, partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor }
    - name: eager-b
      group: eager
      count: 4
      topic: orders
      processing_time: 2ms
      pauses: [{ at: 35s, for: 5s }]
      config: { auto.offset.reset: earliest, max.poll.interval.ms: 10000, partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor }
    - name: eager-c
      group: eager
      count: 4
      topic: orders
      processing_time: 2ms
      pauses: [{ at: 55s, for: 5s }]
      config: { auto.offset.reset: earliest, max.poll.interval.ms: 10000, partition.assignment.strategy: org.apache.kafka.clients.consumer.RangeAssignor }
    - name: cooperative-a
      group: cooperative
      count: 4
      topic: orders
      processing_time: 2ms
      pauses: [{ at: 15s, for: 5s }]
      stalls: [{ at: 115s, for: 15s }]
      config: { auto.offset.reset: earliest, max.poll.interval.ms: 10000, partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor }
    - name: cooperative-b
      group: cooperative
      count: 4
      topic: orders
      processing_time: 2ms
      pauses: [{ at: 35s, for: 5s }]
      config: { auto.offset.reset: earliest, max.poll.interval.ms: 10000, partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor }
    - name: cooperative-c
      group: cooperative
      count: 4
      topic: orders
      processing_time: 2ms
      pauses: [{ at: 55s, for: 5s }]
      config: { auto.offset.reset: earliest, max.poll.interval.ms: 10000, partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor }
    - name: static-a
      group: static
      count: 4
      topic: orders
      processing_time: 2ms
      pauses: [{ at: 15s, for: 5s }]
      stalls: [{ at: 115s, for: 15s }]
      instance_ids: true
      config: { auto.offset.reset: earliest, max.poll.interval.ms: 10000 }
    - name: static-b
      group: static
      count: 4
      topic: orders
      processing_time: 2ms
      pauses: [{ at: 35s, for: 5s }]
      instance_ids: true
      config: { auto.offset.reset: earliest, max.poll.interval.ms: 10000 }
    - name: static-c
      group: static
      count: 4
      topic: orders
      processing_time: 2ms
      pauses: [{ at: 55s, for: 5s }]
      instance_ids: true
      config: { auto.offset.reset: earliest, max.poll.interval.ms: 10000 }
    - name: consumer-a
      group: consumer
      count: 4
      topic: orders
      processing_time: 2ms
      pauses: [{ at: 15s, for: 5s }]
      stalls: [{ at: 115s, for: 15s }]
      config: { auto.offset.reset: earliest, max.poll.interval.ms: 10000, group.protocol: consumer }
    - name: consumer-b
      group: consumer
      count: 4
      topic: orders
      processing_time: 2ms
      pauses: [{ at: 35s, for: 5s }]
      config: { auto.offset.reset: earliest, max.poll.interval.ms: 10000, group.protocol: consumer }
    - name: consumer-c
      group: consumer
      count: 4
      topic: orders
      processing_time: 2ms
      pauses: [{ at: 55s, for: 5s }]
      config: { auto.offset.reset: earliest, max.poll.interval.ms: 10000, group.protocol: consumer }

timeline:
  - { at: 80s, for: 15s, fault: kill, target: { coordinator_of: consumer } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind, single_owner, all_read]
  during_fault:
    fetch_unavailability: { per_partition: "max<20s" }
  after_heal:
    stable_groups: { reach: 100%, within: 60s }
  thresholds:
    group_unavailability: { per_group: "max<11s" }       # two heartbeats of 5 s
    fetch_unavailability: { per_partition: "max<20s" }   # the first wave hangs for 15 s
    paused_partition_time: { per_group: "max<5m" }
    rebalances: { count: "<=45" }                        # none of them in the static group
    duplicate_ratio: "<=6%"                              # what members had not committed when they lost their partitions
    produce_latency: ["p99<50ms"]
