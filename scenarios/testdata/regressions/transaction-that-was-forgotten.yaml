# Rule: If the transaction log loses an open transaction, nothing ever ends it, as in Kafka, and read_committed
# consumers need not get past it.
name: transaction-that-was-forgotten
description: "The only broker loses power, and with it that a transaction is open: what lies behind that nobody who is read_committed is ever given."
seed: 2
duration: 20s
settle: 30s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 1, config: { offsets.topic.replication.factor: 1, transaction.state.log.replication.factor: 1, transaction.state.log.min.isr: 1, transaction.state.log.num.partitions: 1 } }
topics:
  orders: { partitions: 1, replication.factor: 1, config: { flush.messages: 1 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 200/s, transaction: { every: 2s }, config: { acks: all } }
  consumers:
    - { name: reader, group: readers, topic: orders, config: { auto.offset.reset: earliest, enable.auto.commit: false, isolation.level: read_committed } }
timeline:
  - { at: 3500ms, for: 1s, fault: power_loss, target: { node: broker-1 } }
expect: { loss: predicted }
