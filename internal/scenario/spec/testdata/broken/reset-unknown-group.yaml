name: broken
duration: 2m
cluster: { zones: [a], controllers: { count: 1 }, brokers: { count: 3 } }
topics:
  orders: { partitions: 6, replication.factor: 3 }
  invoices: { partitions: 1, replication.factor: 3 }
workload:
  producers: [{ name: shop, topic: orders, executor: constant-arrival-rate, rate: 100/s }]
  consumers: [{ name: billing-app, group: billing, topic: orders, pauses: [{ at: 40s, for: 20s }] }]
timeline:
  - { at: 45s, operator: reset_offsets, group: biling, to_earliest: true }
