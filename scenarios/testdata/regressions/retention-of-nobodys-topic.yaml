# Rule: A broker applies neither retention nor compaction to a log before it has the topic's configuration.
name: retention-of-nobodys-topic
description: "Brokers restart while the controllers are away; the topic is kept for ever, and the brokers' default is a minute."
seed: 1
duration: 170s
settle: 30s
cluster:
  behavior: windtunnel
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { log.retention.ms: 60000 } }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2, retention.ms: -1 } }
workload:
  producers:
    - { name: checkout, topic: orders, executor: constant-arrival-rate, rate: 50/s, for: 10s, config: { acks: all } }
timeline:
  - { at: 80s, for: 70s, fault: kill, target: controllers }
  - { at: 85s, for: 10s, fault: kill, target: brokers }
expect:
  minimums: { acked: 500 }
