# An unclean election loses 17 s of acknowledged records, and only the final read can show it.
name: unclean-no-consumer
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
timeline:
  - { at: 3s, for: 18s, fault: partition, shape: isolate, target: { node: broker-3 } }
  - { at: 20s, for: 22s, fault: kill, target: { node: broker-2 } }
