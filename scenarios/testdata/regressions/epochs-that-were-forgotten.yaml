# Rule: A coordinator that may lose acknowledged state reuses producer epochs, as Kafka's does.
name: epochs-that-were-forgotten
description: "A producer with transactions is killed again and again, and then the only broker loses power, and with it the producer's epochs."
seed: 3
duration: 20s
settle: 30s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 1, config: { offsets.topic.replication.factor: 1, transaction.state.log.replication.factor: 1, transaction.state.log.min.isr: 1, transaction.state.log.num.partitions: 1 } }
topics:
  orders: { partitions: 1, replication.factor: 1 }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s, transaction: { every: 100ms }, config: { acks: all } }
timeline:
  - { at: 1s, for: 100ms, fault: kill, target: { clients: shop } }
  - { at: 2s, for: 100ms, fault: kill, target: { clients: shop } }
  - { at: 3s, for: 100ms, fault: kill, target: { clients: shop } }
  - { at: 3500ms, for: 1s, fault: power_loss, target: { node: broker-1 } }
expect: { loss: predicted }
