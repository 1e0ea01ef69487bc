name: one-group-two-topics
duration: 4m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  requests: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
  progress: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers: [{ name: api, client: kafkajs, topic: [requests, progress], rate: 10/s }]
  consumers:
    - { name: starter, client: kafkajs, group: importer, topic: requests, config: { fromBeginning: true } }
    - { name: tracker, client: kafkajs, group: importer, topic: progress, config: { fromBeginning: true } }
expect:
  safety: [all_read]
