name: slow-broker-buffer
duration: 20s
cluster:
  zones: [a]
  controllers: { count: 3 }
  brokers: { count: 5 }
topics:
  events: { partitions: 5, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: app, topic: events, executor: constant-arrival-rate, rate: 500/s, keys: { distribution: uniform }, config: { acks: 1, buffer.memory: 500000 } }
timeline:
  - { at: 2s, for: 15s, fault: disk, target: { node: broker-5 }, latency: 500ms }
expect:
  during_fault: { produce_latency: { per_partition: "p50<100ms" } }
