name: single-replica
duration: 1m
cluster: { zones: 3, controllers: 3, brokers: 3 }
topics: { t: { partitions: 1, replication.factor: 1, replicas: [[1]], config: { unclean.leader.election.enable: true } } }
workload: { producers: [{ name: p, topic: t, rate: 5/s }] }
timeline: [{ at: 15s, for: 10s, fault: power_loss, target: { node: broker-1 } }]
