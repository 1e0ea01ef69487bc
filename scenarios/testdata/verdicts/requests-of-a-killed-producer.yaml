# The network holds requests of a producer until after its restart, so they land behind those of the new process.
name: requests-of-a-killed-producer
seed: 8998
duration: 90s
settle: 90s

cluster:
  zones: [a, b, c]
  controllers: { count: 3 }
  brokers: { count: 3, config: { offsets.topic.num.partitions: 3 } }
  network: { same_zone: { latency: 250us }, cross_zone: { latency: 1ms } }

topics:
  orders: { partitions: 6, replication.factor: 3, config: { min.insync.replicas: 2 } }

workload:
  producers:
    - name: app
      topic: orders
      executor: constant-arrival-rate
      rate: 30/s
      keys: { distribution: uniform }
      config: { delivery.timeout.ms: 30000, request.timeout.ms: 10000 }
  consumers:
    - { name: rd, group: rd, topic: [orders] }

timeline:
  - { at: 6s, for: 42s, fault: hold_rpc, api: Produce, from: { clients: app-1 }, to: brokers }
  - { at: 38s, for: 50s, fault: hold_rpc, api: Produce, from: { clients: app-1 }, to: brokers }
  - { at: 1m, for: 3s, fault: kill, target: { clients: app-1 } }
