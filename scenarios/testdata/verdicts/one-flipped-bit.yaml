name: one-bit
duration: 40s
cluster: { zones: [a, b, c], controllers: { per_zone: 1 }, brokers: { per_zone: 1 } }
topics:
  t: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: p, topic: t, executor: constant-arrival-rate, rate: 10/s, message_size: 64B, keys: { distribution: uniform } }
  consumers:
    - { name: late, group: late, topic: t, start_at: 33s, config: { auto.offset.reset: earliest } }
timeline:
  - { at: 15s, fault: disk, target: { node: broker-1 }, bitflip: 1 }
  - { at: 18s, operator: restart, target: { node: broker-1 } }
  - { at: 30s, operator: move_leader, partition: t/0, to: { node: broker-1 } }
