# One group in each zone reads everything. Without replica.selector.class or racks, two thirds of that traffic would
# cross zones.
name: closest-replica
description: Every consumer reads from the replica in its own zone; that replica falls behind, dies, and is paused.
seed: 1
runs: 100
duration: 4m

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config:
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
      min.insync.replicas: 2
      # The periodic return of leaders delays commits for a second. In a few seeds it falls just before the deadline below.
      auto.leader.rebalance.enable: false
  network:
    same_zone:  { latency: 300us, jitter: 100us }
    cross_zone: { latency: 1500us, jitter: 500us, bandwidth: 5Gbit }

topics:
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }

workload:
  producers:
    - name: shop
      count: 3
      topic: orders
      executor: constant-arrival-rate
      rate: 100/s
      message_size: 1KiB
      keys: { distribution: uniform, cardinality: 1000 }
      config: { acks: all, request.timeout.ms: 5000 }
  consumers:
    - name: readers-a
      zone: a
      group: a
      racks: true
      topic: orders
      # A consumer stays with a responsive replica for metadata.max.age.ms, however far it falls behind (KIP-392).
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000, metadata.max.age.ms: 15000 }
    - name: readers-b
      zone: b
      group: b
      racks: true
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000, metadata.max.age.ms: 15000 }
    - name: readers-c
      zone: c
      group: c
      racks: true
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000, metadata.max.age.ms: 15000 }

timeline:
  - { at: 40s, for: 20s, fault: hold_rpc, api: Fetch, from: { node: broker-2 }, to: { node: broker-1 } }
  - { at: 100s, for: 20s, fault: kill, target: { node: broker-3 } }
  - { at: 160s, for: 20s, fault: pause, target: { node: broker-1 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind, no_phantom_reads, all_read]
  recovery: 20s
  during_fault:
    produce_errors: { count: "==0" }
    fetch_unavailability: { per_partition: "max<=30s" }
  after_heal:
    in_sync_replicas: { reach: 100%, within: 1m }
    consumer_lag: { reach: baseline, within: 1m }
  thresholds:
    produce_errors: { count: "==0" }
    # A consumer waits for its commit after each poll, and that can wait for a follower's next fetch.
    e2e_latency: ["p99<250ms"]
    # Replication and the producers account for about 170 MB. The consumers add to that only while their own replica
    # is away, for a time that varies with the seed.
    cross_zone_bytes: { total: "<=220MB" }
