# What Kafka Streams promises with exactly_once_v2: a group reads orders, writes a copy of each, and commits its offsets
# in the same transaction. One member crashes for longer than its session, the group's coordinator dies, and all members
# hang until they are removed from the group. Each new owner resumes at the last committed transaction.
name: exactly-once
description: A group copies a topic exactly once while members crash and hang and coordinators move.
seed: 1
runs: 100
duration: 3m

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2 }

topics:
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }
  invoices: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }

workload:
  producers:
    - name: shop
      topic: orders
      executor: constant-arrival-rate
      rate: 200/s
      message_size: 100B
  consumers:
    - name: biller
      group: billers
      count: 3
      topic: orders
      copy_to: invoices
      processing_time: 100us
      stalls: [{ at: 90s, for: 20s }]
      config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false, session.timeout.ms: 10000, max.poll.interval.ms: 15000, request.timeout.ms: 5000 }
    - name: post
      group: post
      topic: invoices
      config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 30s, for: 20s, fault: kill, target: { clients: biller-2 } }
  - { at: 60s, for: 15s, fault: kill, target: { coordinator_of: billers } }

expect:
  safety: [exactly_once, read_committed, no_lost_acks, no_reorder, no_broker_duplicates, all_read]
