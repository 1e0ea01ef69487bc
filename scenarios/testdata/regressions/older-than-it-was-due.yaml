# Rule: Records sent in a reused producer epoch can be taken for duplicates of older ones, whose age then decides
# retention.
name: older-than-it-was-due
description: "The only broker loses power, and with it a producer's epochs. What is sent in them again is taken for records from before, which retention deletes first."
seed: 0
duration: 20s
settle: 30s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers:
    count: 1
    config:
      offsets.topic.replication.factor: 1
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 1
      log.initial.task.delay.ms: 1000
      log.retention.check.interval.ms: 1000
topics:
  orders: { partitions: 1, replication.factor: 1, config: { segment.ms: 1000, retention.ms: 6000 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 100/s, transaction: { every: 20ms }, config: { acks: all } }
timeline:
  - { at: 3s, for: 5s, fault: power_loss, target: { node: broker-1 } }
expect: { loss: predicted }
