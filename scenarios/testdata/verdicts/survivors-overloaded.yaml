name: survivors-overloaded
duration: 100s
cluster:
  zones: [a, b, c]
  controllers: { count: 1 }
  brokers: { per_zone: 2, config: { offsets.topic.num.partitions: 3 } }
  network: { interface: 1.4MB/s }
topics:
  orders: { partitions: 12, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers: [{ name: shop, count: 6, topic: orders, rate: 1MB/s, message_size: 20KiB, keys: uniform }]
  consumers: [{ name: "r-{1..5}", group: "g-{1..5}", count: 3, topic: orders }]
timeline:
  - { at: 10s, for: 80s, fault: zone_outage, mode: kill, target: { zone: b } }
