name: group-at-poison-pill
duration: 2m
cluster: { zones: 3, controllers: 3, brokers: 3 }
topics: { ev: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } } }
workload:
  producers: [{ name: app, topic: ev, rate: 10/s, keys: uniform }]
  consumers: [{ name: rd, group: rd, topic: ev }]
timeline: [{ at: 20s, fault: poison_pill, partition: ev/0 }]
