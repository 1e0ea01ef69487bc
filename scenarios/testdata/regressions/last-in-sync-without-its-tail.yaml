# Rule: Without eligible leader replicas, the last ISR member leads again whatever it has lost, so guarantees that need
# them do not apply.
name: last-in-sync-without-its-tail
description: In a cluster of Kafka 3.9 the only replica in sync loses its tail and leads again.
seed: 1
duration: 60s
settle: 30s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 2, config: { windtunnel.kafka.release: 3.9, offsets.topic.replication.factor: 2 } }
topics:
  orders: { partitions: 3, replication.factor: 2, config: { min.insync.replicas: 1 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 20/s }
timeline:
  - { at: 5s, for: 40s, fault: kill, target: { node: broker-1 } }
  - { at: 30s, for: 5s, fault: power_loss, target: { node: broker-2 } }
expect:
  loss: predicted
