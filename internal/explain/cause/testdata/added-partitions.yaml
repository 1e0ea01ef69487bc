name: added-partitions
duration: 7m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 2, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers: [{ name: shop, topic: orders, rate: 10/s, keys: uniform, config: { metadata.max.age.ms: 10s } }]
  consumers: [{ name: billing, group: billing, topic: orders, config: { auto.offset.reset: latest } }]
timeline:
  - { at: 30s, operator: add_partitions, topic: orders, partitions: 4 }
expect: { safety: [all_read] }
