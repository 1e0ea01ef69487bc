name: replace-broker
duration: 5m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
  network: { interface: 100Mbit }
topics:
  events: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: app, topic: events, executor: constant-arrival-rate, rate: 100/s, message_size: 10KiB }
timeline:
  - { at: 3m, for: 15s, fault: kill, target: { node: broker-3 } }
  - { at: 3m5s, fault: disk, target: { node: broker-3 }, lose: true }
expect:
  during_fault: { recovery_time: "max<=10s", produce_unavailability: "max<=10s" }
