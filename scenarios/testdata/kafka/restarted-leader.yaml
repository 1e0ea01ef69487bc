name: restarted-leader
description: A broker stores several batches whose responses are lost, and restarts before the producer sends them again.
duration: 40s
cluster:
  zones: [a, b]
  controllers: { nodes: [a] }
  brokers: { nodes: [a], config: { offsets.topic.replication.factor: 1 } }
topics:
  orders: { partitions: 1, replication.factor: 1 }
workload:
  producers:
    - { name: shop, zone: b, topic: orders, executor: constant-arrival-rate, rate: 20/s }
timeline:
  - { at: 5s, for: 3s, fault: partition, between: [[b], [a]], direction: to }
  - { at: 6s, operator: restart, target: { node: broker-1 } }
