name: offset-reset-latest
description: A new consumer group starts while orders are already arriving.
duration: 4s
cluster:
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 1 }
topics:
  orders: { partitions: 2, replication.factor: 1 }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 50/s, message_size: 64B }
program:
  work:
    - { from: orders }
