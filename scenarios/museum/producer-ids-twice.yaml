# Controllers and brokers are upgraded, and each broker requests new producer ids when it returns. New producers must
# not be mistaken for those that were writing all along.
name: producer-ids-twice
description: An upgraded controller allocates producer ids that are still in use.
seed: 1
runs: 10
duration: 90s
settle: 30s
known_bugs: [producer-ids-twice]

cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { min.insync.replicas: 2, windtunnel.kafka.release: 3.9 } }

topics:
  orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }

workload:
  producers:
    - { name: old, count: 5, topic: orders, executor: constant-arrival-rate, rate: 100/s }
    - { name: new, count: 5, topic: orders, executor: constant-arrival-rate, rate: 100/s, start_at: 50s }
  consumers:
    - { name: reader, group: readers, topic: orders, config: { auto.offset.reset: earliest, enable.auto.commit: false } }

timeline:
  - { at: 10s, operator: upgrade, software: 4.0 }

expect:
  safety: [no_lost_acks, no_reorder, no_broker_duplicates]
