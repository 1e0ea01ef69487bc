name: kafka-3.6-unclean-election
description: The only in-sync replica is killed, with unclean.leader.election.enable. The controller elects no other.
duration: 50s
cluster:
  release: "3.6"
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 1, offsets.topic.replication.factor: 1 }
  offsets_replicas: [[1]]
topics:
  orders: { partitions: 1, replication.factor: 2, replicas: [[2, 3]], config: { min.insync.replicas: 1, unclean.leader.election.enable: true } }
workload:
  producers:
    - { name: shop, topic: orders, rate: 15/s, message_size: 256B, keys: uniform }
  consumers:
    - { name: billing, group: billing, count: 1, topic: orders, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 2s, for: 16s, fault: partition, between: [[broker-3], [broker-1, broker-2, controller-1]] }
  - { at: 17s, for: 20s, fault: kill, target: { node: broker-2 } }
