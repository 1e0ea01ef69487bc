name: controllers-without-dns
duration: 4m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers: [{ name: app, topic: orders, rate: 60/s, keys: uniform }]
  consumers: [{ name: rd, group: rd, count: 2, topic: orders }]
timeline:
  - { at: 30s, for: 10s, fault: kill, target: all }
  - { at: 35s, for: 90s, fault: dns, fail: true, target: all }
expect:
  during_fault: { produce_unavailability: { per_partition: "max<=60s" } }
