name: retry-without-idempotence
description: A leader dies after it has stored a record and before it responds.
duration: 3s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { broker.session.timeout.ms: 3000, broker.heartbeat.interval.ms: 500 } # for a quick failover
topics:
  payments: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }
timeline:
  - { at: 500ms, within: 500ms, when: after_produce, fault: kill, target: { leader_of: payments/0 }, restart_after: 1s }
expect:
  program: { duplicated: none }
