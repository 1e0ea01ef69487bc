# A broker that stops in the controlled way shows at its next start under which epoch it last ran, and stays
# eligible (KIP-966); also when a process in between has never been registered.
name: stopped-before-it-registered
description: Two brokers are shut down cleanly, and again before the controllers are back. A third is permanently down.
seed: 1
duration: 1m30s
settle: 30s
cluster:
  behavior: windtunnel
  zones: [a]
  controllers: { count: 1 }
  brokers: { count: 3 }
topics:
  t: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: p, topic: t, executor: constant-arrival-rate, rate: 20/s }
timeline:
  - { at: 10s, for: 40s, fault: kill, target: controllers }
  - { at: 12s, operator: restart, target: { nodes: [broker-1, broker-2] } }
  - { at: 35s, operator: restart, target: { nodes: [broker-1, broker-2] } }
  - { at: 40s, fault: kill, target: { nodes: [broker-3] } }
expect:
  after_heal: { online_partitions: { reach: 100%, within: 20s } }
