name: producer-never-recovers
duration: 4m
cluster: { zones: 3, controllers: 3, brokers: { count: 3, config: { advertised.listeners: "PLAINTEXT://10.0.0.7:9092" } } }
topics: { ev: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } } }
workload:
  producers: [{ name: app, topic: ev, rate: 20/s, keys: uniform, config: { metadata.recovery.strategy: none } }]
timeline: [{ at: 20s, operator: restart, target: brokers, down_for: 10s, change_ip: true }]
