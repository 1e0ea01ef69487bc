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
  - { at: 5s, for: 10s, fault: zone_outage, target: { zone: a }, mode: network }
