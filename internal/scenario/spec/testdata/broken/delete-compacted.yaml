name: delete-compacted
duration: 10s
cluster:
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 1 }
topics:
  prices: { partitions: 1, replication.factor: 1, config: { cleanup.policy: compact } }
workload:
  producers: [{ name: shop, topic: prices, executor: constant-arrival-rate, rate: 10/s, keys: { distribution: uniform } }]
timeline:
  - { at: 5s, operator: delete_records, partition: prices/0 }
