name: transaction-min-isr
duration: 10s
cluster:
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 1, config: { transaction.state.log.replication.factor: 1 } }
topics:
  orders: { partitions: 1, replication.factor: 1 }
workload:
  producers: [{ name: shop, topic: orders, executor: constant-arrival-rate, rate: 10/s, transaction: { every: 1s } }]
