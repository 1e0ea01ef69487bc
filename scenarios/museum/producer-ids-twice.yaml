# Controllers and brokers are upgraded, and each broker asks for new producer ids as it comes back. Producers
# that begin afterwards must not be taken for those that have been writing all the time.
name: producer-ids-twice
description: A controller that has been upgraded gives producer ids again with which others write.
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
