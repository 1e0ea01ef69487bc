name: beside
duration: 14s
cluster: { zones: [a, b, c], controllers: { per_zone: 1 }, brokers: { per_zone: 1 } }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers: [{ name: shop, topic: orders, rate: 100/s }]
  consumers: [{ name: billing, group: billing, topic: orders }]
timeline:
  - { at: 3s, for: 4s, fault: pause, target: { leader_of: orders/0 } }
expect:
  thresholds:
    produce_errors: { count: "==0" }
  during_fault:
    produce_unavailability: { per_partition: "max<=60s" }
