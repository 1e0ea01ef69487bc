name: min-isr-above-rf
duration: 2m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { min.insync.replicas: 2 } }
topics:
  auto: { partitions: 3, replication.factor: 1 }
workload:
  producers: [{ name: app, topic: auto, rate: 30/s, keys: uniform }]
  consumers: [{ name: rd, group: rd, topic: auto }]
timeline:
  - { at: 20s, operator: rolling_restart }
expect:
  during_fault: { produce_unavailability: { per_partition: "max<=5s" } }
