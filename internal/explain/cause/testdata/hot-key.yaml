name: hot-key
duration: 2m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  audit: { partitions: 6, replication.factor: 3 }
workload:
  producers: [{ name: app, topic: audit, rate: 100/s, keys: { distribution: hot, share: 70% } }]
  consumers: [{ name: rd, group: rd, count: 6, topic: audit, processing_time: 20ms }]
expect:
  thresholds: { consumer_lag: { total: "max<300" } }
