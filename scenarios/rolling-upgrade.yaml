# A Kafka upgrade as clients see it. The cluster starts on 3.9, its nodes move to 4.4 one at a time, a broker dies while
# versions are mixed, and then the features are raised to 4.4. Producers switch to transaction.version 2 when they
# reconnect, and consumers switch to KIP-848 when they are redeployed. Finally transaction.version is downgraded again.
name: rolling-upgrade
description: A cluster is upgraded from Kafka 3.9 to 4.4 under load, first its nodes one by one, then its features.
seed: 1
runs: 100
duration: 200s
settle: 30s

cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers:
    per_zone: 1
    config: { windtunnel.kafka.release: 3.9, min.insync.replicas: 2, offsets.topic.num.partitions: 5, transaction.state.log.num.partitions: 5 }

topics:
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }
  payments: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }

workload:
  producers:
    - name: shop
      count: 2
      topic: orders
      executor: constant-arrival-rate
      rate: 50/s
    - name: bank
      count: 2
      topic: payments
      executor: constant-arrival-rate
      rate: 50/s
      transaction: { every: 100ms, abort: 5% }
  consumers:
    - name: old
      group: billing
      count: 2
      topic: orders
      stop_at: 150s
      config: { auto.offset.reset: earliest, enable.auto.commit: false }
    - name: new
      group: billing
      count: 2
      topic: orders
      start_at: 140s
      config: { auto.offset.reset: earliest, enable.auto.commit: false, group.protocol: consumer }
    - name: ledger
      group: ledger
      topic: payments
      config: { auto.offset.reset: earliest, enable.auto.commit: false, isolation.level: read_committed }

timeline:
  - { at: 10s, operator: upgrade, software: 4.4, gap: 5s }
  - { at: 45s, for: 10s, fault: kill, target: { leader_of: payments/0 } }
  - { at: 130s, operator: upgrade, release_version: 4.4 }
  - { at: 135s, fault: reset_connections, target: brokers }
  - { at: 170s, operator: downgrade, features: { transaction.version: 1 } }
  - { at: 175s, fault: reset_connections, target: brokers }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates, no_divergent_replicas, no_offset_rewind, read_committed, single_owner, all_read]
  thresholds:
    produce_errors: "==0"
    produce_unavailability: { per_partition: "max<=15s" }
  minimums: { acked: 10000 }
