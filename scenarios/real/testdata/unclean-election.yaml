# An unclean election loses 17 s of acknowledged records, which a consumer has read. It reads on where the logs diverge.
name: unclean-election
duration: 50s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers:
    per_zone: 1
    config: { offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3 }
topics:
  orders: { partitions: 1, replication.factor: 2, replicas: [[2, 3]], config: { min.insync.replicas: 1, unclean.leader.election.enable: true } }
workload:
  producers: [{ name: shop, topic: orders, rate: 20/s, message_size: 256B, keys: uniform }]
  consumers: [{ name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest } }]
timeline:
  - { at: 3s, for: 18s, fault: partition, shape: isolate, target: { node: broker-3 } }
  - { at: 20s, for: 22s, fault: kill, target: { node: broker-2 } }
expect: { loss: some }
