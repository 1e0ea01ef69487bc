name: x
duration: 10s
cluster: { zones: 3, brokers: 3, controllers: { count: 3, combined_with: [broker-2] } }
topics: { t: { partitions: 1, replication.factor: 3 } }
workload: { producers: [{ name: p, topic: t, rate: 1/s }] }
