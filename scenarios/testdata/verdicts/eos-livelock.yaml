name: eos-livelock
duration: 3m
cluster: { zones: 3, controllers: 3, brokers: 3 }
topics:
  in: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
  out: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers: [{ name: app, topic: in, rate: 10/s, keys: uniform }]
  consumers:
    - { name: stream, group: stream, topic: in, copy_to: out, processing_time: 70ms, start_at: 60s, config: { auto.offset.reset: earliest, enable.auto.commit: false } }
    - { name: sink, group: sink, topic: out, config: { isolation.level: read_committed } }
