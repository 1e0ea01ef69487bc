name: group-on-one-broker
duration: 1m
cluster:
  zones: [a]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 3, replication.factor: 1 }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 100/s }
  consumers:
    - { name: billing, group: billing, topic: orders }
