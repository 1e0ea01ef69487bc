name: three-disks-lost
duration: 3m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 2 }
topics:
  events: { partitions: 6, replication.factor: 3, replicas: [[1,3,5],[2,4,6],[3,5,1],[4,6,2],[5,2,3],[6,1,4]], config: { min.insync.replicas: 2 } }
workload:
  producers: [{ name: ingest, topic: events, rate: 60/s, keys: uniform }]
  consumers: [{ name: store, group: store, topic: events }]
timeline:
  - { at: 30s, for: 30s, fault: kill, target: { nodes: [broker-1, broker-3, broker-5] } }
  - { at: 35s, fault: disk, lose: true, target: { nodes: [broker-1, broker-3, broker-5] } }
expect:
  during_fault: { produce_unavailability: { per_partition: "max<=15s" } }
