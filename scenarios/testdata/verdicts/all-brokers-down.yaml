name: all-brokers-down
duration: 30s
settle: 40s
cluster: { zones: 3, controllers: 3, brokers: 3 }
topics: { t: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } } }
workload:
  producers: [{ name: p, topic: t, rate: 20/s }]
  consumers: [{ name: c, group: g, topic: t }]
timeline: [{ at: 10s, for: 15s, fault: kill, target: all }]
expect:
  during_fault: { fetch_unavailability: { per_partition: "max<=1s" } }
  after_heal: { consumer_lag: { reach: baseline, within: 1s } }
