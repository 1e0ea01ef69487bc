# What an application crash costs in a healthy cluster. A crashed consumer does not leave its group, so its partitions
# stall until its session expires. A static member that returns within its session keeps its partitions. A crashed
# producer loses the records that it had not sent.
name: client-crash
description: A consumer, a static member and a producer crash and restart; another consumer stays down.
seed: 1
runs: 100
duration: 4m

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2 }

topics:
  orders:
    partitions: 6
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
    - name: billing
      group: billing
      count: 3
      topic: orders
      config: { auto.offset.reset: earliest, enable.auto.commit: false, session.timeout.ms: 10000 }
    - name: search
      group: search
      count: 3
      topic: orders
      instance_ids: true
      config: { auto.offset.reset: earliest, enable.auto.commit: false, session.timeout.ms: 30000 }

timeline:
  - { at: 30s, for: 30s, fault: kill, target: { clients: billing-1 } }
  - { at: 90s, for: 15s, fault: kill, target: { clients: search-2 } }
  - { at: 130s, for: 5s, fault: kill, target: { clients: shop-1 } }
  - { at: 160s, fault: kill, target: { clients: billing-2 } }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind, single_owner, all_read]
  during_fault:
    fetch_unavailability: { per_partition: "max<=20s" }
    produce_unavailability: { per_partition: "max<=1s" }
    produce_errors: { count: "==0" }
    rebalances: { count: "==2" }               # two members of billing time out, and none of search
  thresholds:
    rebalances: { count: "==1" }               # one member of billing returns
    produce_latency: ["p99<50ms"]
