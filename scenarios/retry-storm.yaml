# An outage outlasts its cause: the backlog arrives all at once, over links with little spare capacity. A short
# request.timeout.ms, set to detect dead brokers sooner, makes it worse: producers treat late responses as lost and send
# the same records again. On still slower interfaces the brokers' heartbeats are late too, leadership flaps, and records
# expire after delivery.timeout.ms.
name: retry-storm
description: Thirty producers are cut off for twenty seconds and come back all at once, over links with little to spare.
seed: 1
runs: 100
duration: 150s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2 }
  network: { interface: 9Mbit }

topics:
  orders:
    partitions: 12
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: shop
      count: 30
      topic: orders
      executor: constant-arrival-rate
      rate: 450/s
      config: { acks: all }
  consumers:
    - name: billing
      group: billing
      count: 3
      topic: orders
      config: { auto.offset.reset: earliest }

timeline:
  - { at: 30s, for: 20s, fault: partition, shape: isolate, target: { clients: shop } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind, single_owner, all_read]
  recovery: 90s
  during_fault:
    produce_errors: { count: "==0" }
    leader_moves: { count: "==0" }
  after_heal:
    produce_latency: { reach: baseline, within: 90s }
    consumer_lag: { reach: baseline, within: 90s }
