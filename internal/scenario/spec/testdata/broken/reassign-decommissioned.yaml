name: reassign-decommissioned
duration: 30s
cluster:
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 4 }
topics:
  orders: { partitions: 1, replication.factor: 3 }
workload:
  producers: [{ name: shop, topic: orders, executor: constant-arrival-rate, rate: 10/s }]
timeline:
  - { at: 5s, operator: decommission, target: { node: broker-2 } }
  - { at: 20s, operator: reassign, partition: orders/0, to: { nodes: [broker-1, broker-2] } }
