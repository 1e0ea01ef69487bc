name: disk-fills
duration: 40s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
  disks: { capacity: 10MB }
topics:
  events: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2, retention.bytes: 2000000 } }
workload:
  producers:
    - { name: app, topic: events, executor: constant-arrival-rate, rate: 30/s, message_size: 10KiB }
  consumers:
    - { name: sink, group: sink, topic: events }
