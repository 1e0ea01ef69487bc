name: program
duration: 2s
cluster: { zones: [a], controllers: { count: 1 }, brokers: { count: 1, config: { offsets.topic.replication.factor: 1 } } }
topics:
  orders: { partitions: 1, replication.factor: 1 }
workload:
  producers: [{ name: shop, topic: orders, rate: 5/s }]
program:
  setup: PGPASSWORD=MADE-UP-SETUP true
  verify: echo the program checks with MADE-UP-VERIFY; false --password MADE-UP-VERIFY
  dependencies: [{ name: DB, address: "redis://:MADE-UP-DB@127.0.0.1:9" }]
