# A producer's request is delayed until its transaction has been aborted and the next has begun. The late batch belongs
# to no transaction that will ever end. With transaction.version 2 its epoch would reveal that.
name: txn-no-verification
description: A leader appends transactional batches without verifying that the transaction is still open.
seed: 1
runs: 10
duration: 60s
settle: 30s
known_bugs: [txn-no-verification]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { min.insync.replicas: 2, windtunnel.bootstrap.features: transaction.version=1 }

topics:
  orders:
    partitions: 6
    replication.factor: 3
    config: { min.insync.replicas: 2 }

workload:
  producers:
    - name: writer
      count: 3
      topic: orders
      executor: constant-arrival-rate
      rate: 50/s
      message_size: 200B
      keys: { distribution: uniform }
      transaction: { every: 200ms }
      config: { acks: all, request.timeout.ms: 2000, delivery.timeout.ms: 4000, transaction.timeout.ms: 10000 }
  consumers:
    - name: reader
      group: readers
      count: 2
      topic: orders
      config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false, request.timeout.ms: 5000 }

timeline:
  - { at: 15s, for: 10s, fault: hold_rpc, api: Produce, from: { clients: writer-1 }, to: { leader_of: orders/0 } }
  - { at: 30s, for: 10s, fault: hold_rpc, api: Produce, from: { clients: writer-2 }, to: { leader_of: orders/1 } }

expect:
  safety: [read_committed, no_lost_acks, no_reorder, no_broker_duplicates]
