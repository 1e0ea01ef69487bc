name: broken
duration: 1m

cluster:
  zones: [a]
  controllers: { count: 1 }
  brokers: { nodes: [a, a], config: { offsets.topic.replication.factor: 1 } }

topics:
  orders: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - { name: writer, topic: orders, executor: constant-arrival-rate, rate: 10/s }
  consumers:
    - { name: reader, group: readers, topic: orders, start_at: 30s }

timeline:
  - { at: 5s, fault: kill, target: { node: broker-1 } }
  - { at: 10s, for: 10s, fault: disk, target: { node: broker-1 }, latency: 100ms }
