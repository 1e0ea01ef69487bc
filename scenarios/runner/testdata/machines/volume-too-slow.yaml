name: volume-too-slow
duration: 90s
cluster:
  behavior: apache-kafka
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
  disks: { bandwidth: 1MB }
topics:
  events: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: app, topic: events, executor: constant-arrival-rate, rate: 100/s, message_size: 100kB }
expect:
  thresholds: { produce_latency: "p99<50ms" }
