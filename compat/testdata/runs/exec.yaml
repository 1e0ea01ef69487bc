name: exec
description: One node, for a program that only reads its variables and posts an event.
seed: 7
duration: 60s
cluster: { zones: 1, controllers: 1, brokers: 1 }
topics:
  orders: { partitions: 1, replication.factor: 1 }
