# Rule: After an unclean election, a consumer may continue at the deposed leader until it learns of the truncation.
name: served-by-a-deposed-leader
description: The only replica in sync is cut off from the other nodes, but not from its clients.
seed: 1
duration: 70s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: 1
  brokers: { count: 2, config: { offsets.topic.replication.factor: 2, replica.lag.time.max.ms: 4000, unclean.leader.election.interval.ms: 5000 } }
topics:
  orders: { partitions: 2, replication.factor: 2, config: { min.insync.replicas: 1, unclean.leader.election.enable: true } }
workload:
  producers: [{ name: shop, topic: orders, rate: 2/s, keys: { distribution: uniform, cardinality: 100 } }]
  consumers: [{ name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest, fetch.max.wait.ms: 50 } }]
timeline:
  - { at: 10s, for: 40s, fault: partition, between: [[broker-1], [broker-2]] }
  - { at: 20s, for: 30s, fault: partition, between: [[broker-1], [controller-1]] }
expect: { loss: predicted }
