name: stall-outlasts-fault
duration: 1m
cluster: { zones: [a, b, c], controllers: { per_zone: 1 }, brokers: { per_zone: 1 } }
topics: { t: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } } }
workload: { producers: [{ name: p, topic: t, rate: 100/s }] }
timeline: [{ at: 20s, for: 20s, fault: zone_outage, target: { zone: b } }]
expect: { during_fault: { produce_unavailability: { per_partition: "max<=22s" } } }
