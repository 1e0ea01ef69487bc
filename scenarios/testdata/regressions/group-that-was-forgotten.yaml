name: group-that-was-forgotten
description: "The only broker loses power, and with it that there is a group: its members are told so (GROUP_ID_NOT_FOUND), which Java's do not survive."
seed: 1
duration: 20s
settle: 30s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 1, config: { offsets.topic.replication.factor: 1 } }
topics:
  orders: { partitions: 1, replication.factor: 1 }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 20/s }
  consumers:
    - { name: reader, group: readers, topic: orders, config: { group.protocol: consumer, auto.offset.reset: earliest } }
timeline:
  - { at: 2s, for: 1s, fault: power_loss, target: { node: broker-1 } }
expect: { loss: predicted }
