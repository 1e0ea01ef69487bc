name: broken
duration: 1m

cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers: { nodes: [a, a], config: { offsets.topic.replication.factor: 1 } }

topics:
  orders: { partitions: 1, replication.factor: 1 }

workload:
  producers:
    - { name: writer, topic: orders, executor: constant-arrival-rate, rate: 10/s, zone: b }
  consumers:
    - { name: reader, group: readers, topic: orders, start_at: 30s, zone: c }

timeline:
  - { at: 5s, for: 10s, fault: partition, between: [[controller-1], [b, c]] }
